package io.canvass.kv.replica;

import java.util.concurrent.CompletionException;

final class Failures {
    private Failures() {}

    /** Unwraps a {@code CompletionException}. */
    static Throwable causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    /** Maps a stopped replica to a reason: damaged data, or otherwise a shutdown. */
    static ReplicationException.Reason ofStopped(RaftAccess raft) {
        return raft.status().damaged() ? ReplicationException.Reason.DAMAGED : ReplicationException.Reason.DRAINING;
    }

    static String messageOf(Throwable failure) {
        String message = failure.getMessage();
        return message == null ? failure.toString() : message;
    }
}
