package io.canvass.benchmarks.compare;

import java.io.IOException;

import io.canvass.benchmarks.cluster.Cluster;
import io.canvass.benchmarks.cluster.Processes;
import io.canvass.benchmarks.cluster.Signal;

/** What happens to the leader in a failover measurement. */
enum Fault {
    KILL("killed"),
    PAUSE("paused");

    final String participle;

    Fault(String participle) {
        this.participle = participle;
    }

    /** Returns when the process can no longer handle a request. */
    void inject(ProcessHandle process) throws IOException, InterruptedException {
        switch (this) {
            case KILL -> Signal.KILL.send(process);
            case PAUSE -> {
                Signal.STOP.send(process);
                Processes.await("process " + process.pid() + " to stop", () -> Signal.hasStopped(process));
            }
        }
    }

    void repair(Cluster cluster, int node, ProcessHandle process) throws IOException, InterruptedException {
        switch (this) {
            case KILL -> {
                Processes.awaitExit(process);
                cluster.restart(node);
            }
            case PAUSE -> Signal.CONT.send(process);
        }
    }
}
