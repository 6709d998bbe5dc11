package io.canvass.kv.node.health;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.canvass.kv.node.support.logging.LogQueues;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.node.support.tasks.Systemd;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the process when liveness keeps failing, because systemd probes nothing and restarts only what has ended. A node
 * with damaged data stays live, so its alarm stays readable.
 */
public final class LivenessExit {
    /** One a second. The delay lets monitoring see the alarm, and a hung disk return. */
    static final int FAILED_CHECKS = 20;
    /** EX_TEMPFAIL of sysexits.h. */
    private static final int STATUS = 75;

    private static final Logger LOG = LoggerFactory.getLogger(LivenessExit.class);

    private final Supplier<Optional<String>> failure;
    private final Consumer<String> exit;
    private int failedChecks;

    LivenessExit(Supplier<Optional<String>> failure, Consumer<String> exit) {
        this.failure = failure;
        this.exit = exit;
    }

    /**
     * Only {@code main} may call this, because the node must own the JVM.
     *
     * @param running false once the node is stopping
     */
    public static void install(NodeHealth node, BooleanSupplier running) {
        LivenessExit watch = new LivenessExit(
                () -> running.getAsBoolean() ? node.nodeStatus().stuck() : Optional.empty(), LivenessExit::exit);
        var _ = new GuardedScheduler("kv-liveness").scheduleWithFixedDelay(watch::check, 1, 1, TimeUnit.SECONDS);
    }

    void check() {
        Optional<String> why = failure.get();
        failedChecks = why.isPresent() ? failedChecks + 1 : 0;
        why.filter(_ -> failedChecks >= FAILED_CHECKS).ifPresent(exit);
    }

    private static void exit(String why) {
        try {
            LOG.error("Exiting, so that systemd restarts the node. {}", why);
            Systemd.reportStatus(why);
            LogQueues.close();
        } finally {
            // Shutdown hooks would wait for what hangs. Acknowledged writes are on disk.
            Runtime.getRuntime().halt(STATUS);
        }
    }
}
