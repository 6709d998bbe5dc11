package io.canvass.benchmarks.load;

/** The command line is invalid. The message is shown to the user. */
public final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UsageException(String message) {
        super(message);
    }
}
