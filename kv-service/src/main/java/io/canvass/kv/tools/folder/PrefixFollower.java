package io.canvass.kv.tools.folder;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.DeniedException;
import io.canvass.client.Watch;
import io.canvass.client.WatchListener;
import io.canvass.kv.tools.cli.ClientFailures;
import io.canvass.kv.tools.cli.ToolException;

/**
 * Repeats a pull whenever its prefix changes. The watch only gives the signal, and each pull reads the whole prefix. So
 * a slow pull queues nothing, and a watch that has missed changes, as after a compaction, is simply started again.
 */
final class PrefixFollower {
    /** Limits the load on the cluster while the prefix changes all the time. */
    private static final long PAUSE_MILLIS = 100;
    private static final long RETRY_MILLIS = 2000;

    private final String prefix;
    private final Pull pull;
    private final Consumer<String> warnings;
    private boolean begun;
    /** Whether the cluster has accepted the credentials of the current client. */
    private boolean accepted;
    private String lastWarning = "";

    interface Pull {
        void run(CanvassClient client) throws InterruptedException;
    }

    PrefixFollower(String prefix, Pull pull, Consumer<String> warnings) {
        this.prefix = prefix;
        this.pull = pull;
        this.warnings = warnings;
    }

    /**
     * Ends only with an exception: if the first pull fails, or if the cluster refuses the credentials.
     *
     * @param clients reads the files of the credentials at each call, so that a rotated token is picked up
     */
    void follow(Supplier<CanvassClient> clients) throws InterruptedException {
        while (true) {
            accepted = false;
            try (CanvassClient client = clients.get()) {
                follow(client);
            } catch (DeniedException e) {
                if (!accepted) {
                    throw e;
                }
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }

    private void follow(CanvassClient client) throws InterruptedException {
        while (true) {
            Signals signals = new Signals();
            try (Watch _ = client.watch(prefix, signals)) {
                do {
                    while (!tryPull(client)) {
                        Thread.sleep(RETRY_MILLIS);
                    }
                    accepted = true;
                    Thread.sleep(PAUSE_MILLIS);
                } while (signals.await());
            } catch (CanvassException e) {
                if (!begun || e instanceof DeniedException) {
                    throw e;
                }
                warn(ClientFailures.explain(e));
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }

    private boolean tryPull(CanvassClient client) throws InterruptedException {
        try {
            pull.run(client);
            begun = true;
            lastWarning = "";
            return true;
        } catch (ToolException e) {
            if (!begun) {
                throw e;
            }
            warn(e);
            return false;
        }
    }

    private void warn(ToolException failure) {
        String message = String.valueOf(failure.getMessage());
        if (!message.equals(lastWarning)) {
            warnings.accept(message + "\nThe pull will be tried again.");
        }
        lastWarning = message;
    }

    private static final class Signals implements WatchListener {
        private boolean changed;
        private boolean ended;

        @Override
        public synchronized void changed(long revision, List<Change> changes) {
            if (changes.stream().anyMatch(change -> StoredFiles.shedLockFolder(change.key()).isEmpty())) {
                changed = true;
                notifyAll();
            }
        }

        @Override
        public synchronized void ended(CanvassException reason) {
            ended = true;
            notifyAll();
        }

        /** Waits for a change since the last call. Returns false if the watch has ended. */
        synchronized boolean await() throws InterruptedException {
            while (!changed && !ended) {
                wait();
            }
            changed = false;
            return !ended;
        }
    }
}
