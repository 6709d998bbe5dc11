package io.canvass.kv.tools;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.canvass.client.CanvassClient;
import io.canvass.client.HeldLock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl lock}. */
@Command(
        name = "lock",
        description = "Run a command while holding a lock. If the lock is lost, the command and its descendants get SIGTERM, and SIGKILL"
                + " after 10 seconds. The fencing token is in CANVASS_FENCING_TOKEN. The exit status is that of the command.")
final class LockCommand extends StoreCommand {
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
    int run(CanvassClient client) throws InterruptedException {
        HeldLock lock = client.lock(name)
                .ttl(ttl)
                .acquire(wait)
                .orElseThrow(() -> new ToolException(
                        ExitStatus.REFUSED, "Another owner holds the lock '" + name + "'. Use --wait to set how long to wait for it."));
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put("CANVASS_FENCING_TOKEN", Long.toString(lock.token()));
        Process process = start(builder);
        ProcessTree tree = new ProcessTree(process);
        lock.onLost(tree::terminate);
        // On Ctrl-C or SIGTERM, stop the command before releasing the lock.
        Thread interrupted = new Thread(() -> {
            tree.terminate();
            client.close();
        });
        Runtime.getRuntime().addShutdownHook(interrupted);
        int status = process.waitFor();
        // Returning releases the lock, so the children must have ended first.
        boolean terminated = tree.wasTerminated();
        if (!isStopping(interrupted) && terminated) {
            throw new ToolException(ExitStatus.UNKNOWN, "The lock '" + name + "' was lost, and the command was ended.");
        }
        return status;
    }

    private static Process start(ProcessBuilder builder) {
        try {
            return builder.start();
        } catch (IOException e) {
            throw new ToolException(ExitStatus.USAGE, "The command could not be started: " + e.getMessage());
        }
    }

    /** Whether this process is shutting down. If so, the shutdown hook cleans up. */
    private static boolean isStopping(Thread hook) {
        try {
            return !Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return true;
        }
    }
}
