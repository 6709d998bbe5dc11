package io.canvass.kv.tools.keys.folder;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.DeniedException;
import io.canvass.client.UnavailableException;
import io.canvass.client.Watch;
import io.canvass.client.WatchListener;
import io.canvass.kv.tools.cli.ClientFailures;
import io.canvass.kv.tools.cli.ToolException;

/**
 * Repeats a pull whenever its prefix changes. The watch only gives the signal, and each pull reads the whole prefix. So
 * a slow pull queues nothing, and a watch that has missed changes, as after a compaction, is simply started again.
 */
record PrefixFollower(String prefix, Pull pull, Consumer<String> warnings) {
    static final long RETRY_MILLIS = 2000;
    static final long UNTIL_A_CHANGE = Long.MAX_VALUE;

    /** Limits the load on the cluster while the prefix changes all the time. */
    private static final long PAUSE_MILLIS = 100;

    interface Pull {
        /** Returns the milliseconds after which to pull again, even without a change. */
        long run(CanvassClient client) throws InterruptedException;
    }

    /**
     * Ends only with an exception: if the first pull is refused, or if the credentials are refused permanently.
     *
     * @param clients reads the files of the credentials at each call, so that a rotated token is picked up
     * @param renewable whether a refused token is an outage, because a new one is expected
     */
    void follow(Supplier<CanvassClient> clients, BooleanSupplier renewable) throws InterruptedException {
        boolean begun = false;
        while (true) {
            // Whether the cluster has accepted the credentials of this client.
            boolean accepted = false;
            Signals signals = new Signals();
            try (CanvassClient client = clients.get(); Watch _ = client.watch(prefix, signals)) {
                do {
                    long waitMillis = pull.run(client);
                    begun = true;
                    accepted = true;
                    Thread.sleep(PAUSE_MILLIS);
                    var _ = signals.changes.tryAcquire(waitMillis, TimeUnit.MILLISECONDS);
                    signals.changes.drainPermits();
                } while (!signals.ended);
            } catch (CanvassException | ToolException e) {
                boolean outage = e instanceof UnavailableException down && !down.type().equals("untrusted-certificate");
                boolean late = begun && e instanceof DeniedException denied && denied.type().equals("unauthenticated")
                        && renewable.getAsBoolean();
                if (e instanceof DeniedException ? !(accepted || late) : !(begun || outage)) {
                    throw e;
                }
                Exception explained = e instanceof CanvassException failure ? ClientFailures.explain(failure) : e;
                warnings.accept(explained.getMessage() + "\nThe pull will be tried again.");
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }

    private static final class Signals implements WatchListener {
        private final Semaphore changes = new Semaphore(0);
        private volatile boolean ended;

        @Override
        public void changed(long revision, List<Change> changes) {
            if (changes.stream().anyMatch(change -> StoredFiles.shedLockFolder(change.key()).isEmpty())) {
                this.changes.release();
            }
        }

        @Override
        public void ended(CanvassException reason) {
            ended = true;
            changes.release();
        }
    }
}
