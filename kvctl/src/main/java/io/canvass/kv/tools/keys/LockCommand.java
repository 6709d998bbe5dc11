package io.canvass.kv.tools.keys;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.HeldLock;
import io.canvass.kv.tools.cli.ClientFailures;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl lock}. */
@Command(
        name = "lock",
        description = "Run a command while holding a lock. If the lock is lost, or a signal ends kvctl or the command, the command"
                + " and all processes that it has started get SIGTERM, and SIGKILL after 10 seconds. If kvctl itself gets SIGKILL,"
                + " they get only SIGTERM. If the command exits by itself, the lock is released, and its background processes keep"
                + " running. The fencing token is in CANVASS_FENCING_TOKEN. The exit status is that of the command, or 4 if"
                + " the lock was lost.")
public final class LockCommand extends StoreCommand {
    @Parameters(index = "0", paramLabel = "NAME")
    private String name = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND", description = "The command to run. Put '--' before it"
            + " if it has options.")
    private List<String> command = List.of();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            defaultValue = "10s",
            description = "How long the lock stays held if this process is killed. Default: ${DEFAULT-VALUE}.")
    private Duration ttl = Duration.ZERO;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            defaultValue = "0s",
            description = "How long to wait for the lock. Default: ${DEFAULT-VALUE}.")
    private Duration wait = Duration.ZERO;

    @Override
    void check() {
        List<String> all = commandLine().getParseResult().originalArgs();
        if (all.contains("--") && all.size() - all.indexOf("--") <= command.size()) {
            throw new ToolException(ExitStatus.USAGE, "The command contains '--', which kvctl would remove. Nothing was run."
                    + " Put '--' before the command: kvctl lock NAME -- COMMAND.");
        }
    }

    /** On Ctrl-C or SIGTERM, the place in the queue is given up, so that it does not block others until it expires. */
    private Optional<HeldLock> acquire(CanvassClient client) {
        Thread hook = new Thread(client::close);
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return client.lock(name).ttl(ttl).acquire(wait);
        } finally {
            boolean _ = isStopping(hook);
        }
    }

    @Override
    int run(CanvassClient client) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        HeldLock lock = acquire(client)
                .orElseThrow(() -> new ToolException(
                        ExitStatus.REFUSED, "Another owner holds the lock '" + name + "'. Use --wait to set how long to wait for it."));
        builder.environment().put("CANVASS_FENCING_TOKEN", Long.toString(lock.token()));
        ProcessTree tree = new ProcessTree(builder);
        lock.onLost(tree::terminate);
        CompletableFuture<Void> released = new CompletableFuture<>();
        // On Ctrl-C or SIGTERM, the JVM runs until this thread has seen the command end and has released the lock.
        Thread hook = new Thread(() -> {
            tree.terminate();
            released.join();
        });
        Optional<Integer> status;
        boolean stopping;
        boolean lost;
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            status = tree.run();
        } catch (IOException e) {
            throw new ToolException(ExitStatus.USAGE, "The command could not be started: " + e.getMessage());
        } finally {
            try {
                lost = !release(lock);
            } finally {
                stopping = isStopping(hook);
                released.complete(null);
            }
        }
        if (status.isEmpty() && !stopping) {
            throw new ToolException(ExitStatus.UNKNOWN, "The lock '" + name + "' was lost, and the command was ended.");
        }
        if (lost && !stopping) {
            throw new ToolException(ExitStatus.UNKNOWN, "The lock '" + name + "' was lost while the command ran. The command"
                    + " exited with status " + status.orElseThrow() + ".");
        }
        // After a signal, the JVM sets the exit status.
        return status.orElse(ExitStatus.UNKNOWN);
    }

    /** Returns false if the lock was lost. A failure to release it does not replace the command's exit status. */
    private boolean release(HeldLock lock) {
        boolean held = lock.isHeld();
        try {
            return lock.release();
        } catch (CanvassException e) {
            commandLine().getErr().println(Output.PROGRAM + ": The lock '" + name + "' could not be released, and will expire. "
                    + ClientFailures.explain(e).getMessage());
            return held;
        }
    }

    /** Whether this process is shutting down. If not, the hook is removed. */
    private static boolean isStopping(Thread hook) {
        try {
            return !Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return true;
        }
    }
}
