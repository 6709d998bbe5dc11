package io.canvass.kv.tools;

/** An expected failure of a command. Only the message is printed. */
final class ToolException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int exitStatus;

    /** @param exitStatus one of {@link ExitStatus} */
    ToolException(int exitStatus, String message) {
        super(message);
        this.exitStatus = exitStatus;
    }

    int exitStatus() {
        return exitStatus;
    }
}
