package io.canvass.kv.tools.cli;

/** An expected failure of a command. Only the message is printed. */
public final class ToolException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int exitStatus;

    /** @param exitStatus one of {@link ExitStatus} */
    public ToolException(int exitStatus, String message) {
        super(message);
        this.exitStatus = exitStatus;
    }

    public int exitStatus() {
        return exitStatus;
    }
}
