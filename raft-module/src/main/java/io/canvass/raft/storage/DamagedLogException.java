package io.canvass.raft.storage;

/** The log or its metadata is corrupt, or the log lacks entries that the state machine needs. */
final class DamagedLogException extends StorageException implements Damage {
    private static final long serialVersionUID = 1L;

    DamagedLogException(String message) {
        super(message);
    }

    DamagedLogException(String message, Throwable cause) {
        super(message, cause);
    }
}
