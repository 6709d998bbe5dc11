package io.canvass.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

import io.canvass.benchmarks.load.Sample;
import io.canvass.benchmarks.raft.RaftGroup;
import io.canvass.benchmarks.raft.WorkerProcess;

/** Proposals through the Raft module, Apache Ratis and SOFAJRaft. */
final class RaftRows {
    private static final List<String> LIBRARIES = List.of("Canvass", "Ratis", "SofaJRaft");

    private final Options options;
    private final Path directory;
    private final Results results;
    private final List<WorkerProcess> workers = new ArrayList<>();

    RaftRows(Options options, Path directory, Results results) {
        this.options = options;
        this.directory = directory;
        this.results = results;
    }

    void sync() throws IOException, InterruptedException {
        startWorkers();
        for (WorkerProcess worker : workers) {
            new SyncCheck(directory, results).verify(worker.name(), List.of(worker.pid()), () -> worker.sequential(SyncCheck.WRITES));
        }
    }

    void proposals(int inFlight) throws IOException, InterruptedException {
        startWorkers();
        List<Series> series = Series.inTurns(options.get(Setting.PAIRS), workers.stream()
                .map(worker -> new Series.Contender(worker.name(), () -> worker.load(inFlight, options.get(Setting.WARMUP), options.get(Setting.SECONDS))))
                .toList());
        String job = "Raft proposals, " + inFlight + " in flight";
        results.details(job, series);
        // Compare with the fastest other library. If a library had errors, its true speed is unknown, so choose that one
        // instead, which marks the result as invalid.
        Series better = Collections.max(
                series.subList(1, series.size()), Comparator.comparingLong(Series::errors).thenComparingDouble(peer -> peer.median(Sample::rate)));
        results.add(Target.rate(inFlight == 1 ? 2 : 1.5).judge(job, series.getFirst(), better, options.hotDeviations()));
    }

    void destroyWorkers() throws IOException, InterruptedException {
        for (WorkerProcess worker : workers) {
            worker.destroy();
        }
        workers.clear();
    }

    private void startWorkers() throws IOException, InterruptedException {
        if (workers.stream().filter(WorkerProcess::isAlive).count() == LIBRARIES.size()) {
            return;
        }
        destroyWorkers();
        for (String library : LIBRARIES) {
            int port = options.get(Setting.PEER_PORT) + RaftGroup.REPLICAS * workers.size();
            workers.add(new WorkerProcess(library, options.root, directory.resolve(library), port, options.get(Setting.PAYLOAD)));
        }
        for (WorkerProcess worker : workers) {
            worker.sequential(1);
        }
        if (options.get(Setting.SETTLE) > 0) {
            for (WorkerProcess worker : workers) {
                worker.load(64, 0, 2 * options.get(Setting.SETTLE));
            }
        }
    }
}
