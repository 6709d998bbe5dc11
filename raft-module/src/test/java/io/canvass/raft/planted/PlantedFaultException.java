package io.canvass.raft.planted;

/** A fault cannot be injected or a check cannot run. This never counts as catching the fault. */
public final class PlantedFaultException extends RuntimeException {
    private static final long serialVersionUID = 1;

    PlantedFaultException(String message) {
        super(message);
    }

    PlantedFaultException(String message, Throwable cause) {
        super(message, cause);
    }
}
