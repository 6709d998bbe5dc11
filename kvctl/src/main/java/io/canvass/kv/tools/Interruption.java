package io.canvass.kv.tools;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

import io.canvass.kv.node.support.tasks.Progress;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Retries;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Lets a command delete its unfinished files after Ctrl-C or SIGTERM. The signal makes the next guarded read or report
 * throw, and the process ends when this is closed. A command that has passed its last report is completed.
 */
final class Interruption implements AutoCloseable {
    private static final long MAX_WAIT_SECONDS = 120;
    private static final long CHECK_MILLIS = 100;

    private final PrintWriter err;
    private final Thread hook = new Thread(this::awaitEnd, "kvctl-interruption");
    private final CountDownLatch ended = new CountDownLatch(1);
    /** Nothing ends a read from a silent pipe, so another thread makes it. */
    private final ExecutorService reader = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
    private volatile boolean signalled;
    private boolean stopped;

    Interruption(@Nullable CommandSpec spec) {
        err = Objects.requireNonNull(spec).commandLine().getErr();
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private void awaitEnd() {
        signalled = true;
        try {
            boolean _ = ended.await(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void check() {
        if (signalled) {
            stopped = true;
            throw new CancellationException();
        }
    }

    Progress guard(Progress progress) {
        return (step, done, total) -> {
            check();
            progress.report(step, done, total);
        };
    }

    InputStream guard(InputStream source) {
        return new FilterInputStream(source) {
            @Override
            public int read() throws IOException {
                return await(reader.submit(() -> source.read()));
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int read = await(reader.submit(() -> source.readNBytes(bytes, offset, length)));
                return read == 0 && length > 0 ? -1 : read;
            }
        };
    }

    private int await(Future<Integer> read) throws IOException {
        while (true) {
            try {
                return read.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException _) {
                check();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
            } catch (InterruptedException _) {
                throw Retries.interrupted();
            }
        }
    }

    /** Does not return after a signal, so that the command does not report its cancellation as a failure. */
    @Override
    public void close() {
        reader.shutdown();
        if (stopped) {
            err.println(Output.PROGRAM + ": Interrupted. Nothing was changed.");
        }
        ended.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            while (true) {
                LockSupport.park();
            }
        }
    }
}
