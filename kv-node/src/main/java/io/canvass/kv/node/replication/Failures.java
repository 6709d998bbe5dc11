package io.canvass.kv.node.replication;

import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.proto.kv.v1.WriteResponse;
import io.canvass.proto.kv.v1.WriteResponse.Refusal;
import io.canvass.raft.runtime.RaftException;

/**
 * Maps failed writes to a {@link Reason}. A failure of the local replica is first converted to the response that a remote
 * leader would send, so that local and forwarded writes share one mapping.
 */
final class Failures {
    /** The name of the limit on writes that wait for the log. */
    static final String PROPOSALS = "capacity.proposals";

    private Failures() {}

    /** Builds the leader's response for a failed proposal. An unexpected error leaves the outcome unknown. */
    static WriteResponse responseTo(Throwable failure) {
        WriteResponse.Builder response = WriteResponse.newBuilder().setDetail(messageOf(failure));
        // Before the switch: linking it at its first use would delay a handover by milliseconds.
        if (failure instanceof RaftException.NotLeader e) {
            return response.setRefusal(Refusal.NOT_LEADER).setEpoch(e.epoch()).build();
        }
        return (switch (failure) {
            case RaftException.TooManyProposals _ ->
                response.setRefusal(Refusal.OVERLOADED).setLimit(PROPOSALS);
            case RaftException.Overloaded _ -> response.setRefusal(Refusal.OVERLOADED);
            case RaftException.Superseded _ -> response.setRefusal(Refusal.SUPERSEDED);
            case RaftException.Stopped _ -> response.setRefusal(Refusal.STOPPING);
            case RaftException.OutcomeUnknown _ -> response.setRefusal(Refusal.OUTCOME_UNKNOWN);
            case TimeoutException _ -> response.setRefusal(Refusal.OUTCOME_UNKNOWN)
                    .setDetail("The leader did not commit the write in time; it may or may not be applied");
            case Throwable e -> response.setRefusal(Refusal.OUTCOME_UNKNOWN).setDetail("The write failed unexpectedly: " + e);
        }).build();
    }

    /**
     * What to do with a refused write.
     *
     * @param retries only for a write that was definitely not applied; the reason is then reported if the deadline passes
     */
    record Action(Reason reason, boolean retries) {
        static Action retry(Reason reason) {
            return new Action(reason, true);
        }

        static Action fail(Reason reason) {
            return new Action(reason, false);
        }
    }

    static Action actionFor(WriteResponse refused) {
        return switch (refused.getRefusal()) {
            case NOT_LEADER, SUPERSEDED, STOPPING -> Action.retry(Reason.NO_QUORUM);
            case VERSIONS_UNKNOWN -> Action.retry(Reason.UNSUPPORTED);
            case TOO_NEW -> Action.fail(Reason.UNSUPPORTED);
            case OVERLOADED -> Action.fail(Reason.OVERLOADED);
            case QUOTA_EXCEEDED -> Action.fail(refused.getReadOnly() ? Reason.READ_ONLY : Reason.QUOTA_EXCEEDED);
            // Nothing was written, and a retry would be refused too.
            case INVALID -> Action.fail(Reason.NO_QUORUM);
            case OUTCOME_UNKNOWN, UNRECOGNIZED -> Action.fail(Reason.OUTCOME_UNKNOWN);
            case NONE -> throw new IllegalArgumentException("Expected a refusal, but the response contains none");
        };
    }

    /** Unwraps a {@code CompletionException}. */
    static Throwable causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    /** Maps a stopped replica to a reason: damaged data, or otherwise a shutdown. */
    static Reason ofStopped(RaftAccess raft) {
        return raft.status().damaged() ? Reason.DAMAGED : Reason.DRAINING;
    }

    static String messageOf(Throwable failure) {
        String message = failure.getMessage();
        return message == null ? failure.toString() : message;
    }
}
