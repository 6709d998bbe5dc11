package io.canvass.kv.tools.cli;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Repeats calls to one of several servers while they are unavailable. Not thread-safe. */
public final class Retries {
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final int servers;
    private final Duration timeout;
    private final Consumer<String> report;
    private boolean hasAnswered;
    private boolean endless;

    /** @param report receives the reason when calls begin to fail */
    public Retries(int servers, Duration timeout, Consumer<String> report) {
        this.servers = servers;
        this.timeout = timeout;
        this.report = report;
    }

    /** The time for one attempt, which leaves time for another server. */
    public Duration attemptTimeout() {
        return timeout.dividedBy(3);
    }

    public void neverGiveUp() {
        endless = true;
    }

    /**
     * Until a server has answered, each one is tried only once, so that a wrong address is reported quickly.
     *
     * @param attempt asks for another attempt by throwing a {@link ToolException} that is {@link ExitStatus#UNAVAILABLE} or
     *     {@link ExitStatus#UNKNOWN}
     */
    public <T> T call(Supplier<T> attempt) {
        long startNanos = System.nanoTime();
        boolean unknown = false;
        for (long attempts = 1; ; attempts++) {
            try {
                T result = attempt.get();
                hasAnswered = true;
                return result;
            } catch (ToolException e) {
                unknown |= e.exitStatus() == ExitStatus.UNKNOWN;
                if (e.exitStatus() != ExitStatus.UNKNOWN && e.exitStatus() != ExitStatus.UNAVAILABLE) {
                    throw e;
                }
                if (hasAnswered ? !endless && System.nanoTime() - startNanos > timeout.toNanos() : attempts >= servers) {
                    throw new ToolException(unknown ? ExitStatus.UNKNOWN : ExitStatus.UNAVAILABLE,
                            e.getMessage() + (hasAnswered ? " Run the command again to continue." : ""));
                }
                if (attempts == 1) {
                    report.accept(e.getMessage() + " Trying again.");
                }
                sleep(PAUSE);
            }
        }
    }

    public static void sleep(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    public static ToolException interrupted() {
        Thread.currentThread().interrupt();
        return new ToolException(ExitStatus.REFUSED, "Interrupted. Run the command again to continue.");
    }
}
