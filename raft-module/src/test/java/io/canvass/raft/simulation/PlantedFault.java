package io.canvass.raft.simulation;

import java.util.List;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Role;
import io.canvass.raft.core.Round;
import io.canvass.raft.core.StoredState;

/**
 * Faults injected between the core and its environment, to show that the invariant checks work. The checks see the real
 * events; only the replica sees the altered ones.
 */
enum PlantedFault {
    NONE,

    /** Votes and vote requests are sent before they are durable. */
    VOTE_NOT_AWAITED {
        @Override
        boolean leavesAtOnce(Effect.Send send) {
            return send.message() instanceof Message.VoteResponse || send.message() instanceof Message.VoteRequest;
        }
    },

    /** Followers acknowledge entries before they are durable. */
    APPEND_NOT_AWAITED {
        @Override
        boolean leavesAtOnce(Effect.Send send) {
            return send.message() instanceof Message.AppendResponse;
        }
    },

    /** Every candidate's log is treated as up to date. */
    LOG_NOT_COMPARED {
        @Override
        Input tamper(SimulatedReplica replica, Input input) {
            if (input instanceof Input.Received received && received.message() instanceof Message.VoteRequest asked) {
                long epoch = asked.preVote() ? asked.epoch() : asked.epoch() - 1;
                return with(received, received.correlation(), new Message.VoteRequest(
                        asked.clusterId(),
                        asked.to(),
                        asked.epoch(),
                        new LogPosition(Math.max(epoch, 0), Long.MAX_VALUE),
                        asked.preVote(),
                        asked.round(),
                        asked.transfer()));
            }
            return input;
        }
    },

    /** An answer to a pre-vote counts in whatever round is open when it arrives. */
    OLD_ROUND_COUNTED {
        @Override
        Input tamper(SimulatedReplica replica, Input input) {
            if (input instanceof Input.Received received
                    && received.message() instanceof Message.VoteResponse answer
                    && answer.preVote()
                    && replica.core().role() instanceof Role.Prospective prospective) {
                Round open = prospective.round();
                Long correlation = open.requests().get(received.from().nodeId());
                return correlation == null ? input : with(received, correlation, new Message.VoteResponse(
                        answer.epoch(),
                        answer.leader(),
                        answer.granted(),
                        true,
                        open.id(),
                        answer.error(),
                        answer.refusal()));
            }
            return input;
        }
    },

    /** A leader counts itself towards the majority for entries that it has not synced yet. */
    LEADER_COUNTS_UNSYNCED {
        @Override
        boolean reportsBeforeSync(SimulatedReplica replica) {
            return replica.core().role() instanceof Role.Leader;
        }
    },

    /** A restart loses the vote. */
    VOTE_FORGOTTEN {
        @Override
        StoredState tamper(StoredState stored) {
            HardState state = stored.hardState();
            return new StoredState(
                    stored.boot(),
                    new HardState(state.epoch(), ReplicaKey.NONE, state.leader()),
                    stored.base(),
                    stored.epochs(),
                    stored.lastIndex(),
                    stored.configurations(),
                    stored.appliedIndex(),
                    stored.joined());
        }
    },

    /** A restarted replica grants pre-votes without waiting for an election timeout. */
    START_GRANTS_AT_ONCE {
        @Override
        long startedAgoNanos() {
            return RunOptions.TIMEOUT_NANOS;
        }
    },

    /** Any response from a follower confirms all pending reads. */
    READ_CONFIRMED_BY_OLD_ANSWER {
        @Override
        Input tamper(SimulatedReplica replica, Input input) {
            if (input instanceof Input.Received received && received.message() instanceof Message.AppendResponse answer) {
                return with(received, received.correlation(), new Message.AppendResponse(
                        answer.epoch(),
                        answer.leader(),
                        answer.session(),
                        Long.MAX_VALUE,
                        answer.sentAtNanos(),
                        answer.result(),
                        answer.promiseNanos()));
            }
            return input;
        }
    },

    /** A follower acknowledges its whole log instead of only the entries that the message matched. */
    MATCHED_BEYOND_THE_MESSAGE {
        @Override
        Message said(SimulatedReplica replica, Message message) {
            if (message instanceof Message.AppendResponse answer
                    && answer.result() instanceof Message.AppendResult.Matched) {
                return new Message.AppendResponse(
                        answer.epoch(),
                        answer.leader(),
                        answer.session(),
                        answer.readSequence(),
                        answer.sentAtNanos(),
                        new Message.AppendResult.Matched(replica.memory().size()),
                        answer.promiseNanos());
            }
            return message;
        }
    };

    boolean leavesAtOnce(Effect.Send send) {
        return false;
    }

    Input tamper(SimulatedReplica replica, Input input) {
        return input;
    }

    /** Alters the effects before the node performs them. */
    final Outcome tamper(Outcome outcome) {
        if (outcome.effects().stream().noneMatch(effect -> effect instanceof Effect.Send send && leavesAtOnce(send))) {
            return outcome;
        }
        List<Effect> effects = outcome.effects().stream()
                .map(effect -> effect instanceof Effect.Send send && leavesAtOnce(send)
                        ? new Effect.Send(send.to(), send.lane(), send.correlation(), send.message(), 0)
                        : effect)
                .toList();
        return new Outcome(effects, outcome.nextDeadlineNanos());
    }

    StoredState tamper(StoredState stored) {
        return stored;
    }

    Message said(SimulatedReplica replica, Message message) {
        return message;
    }

    boolean reportsBeforeSync(SimulatedReplica replica) {
        return false;
    }

    /** The uptime that a replica appears to have when it starts. */
    long startedAgoNanos() {
        return 0;
    }

    private static Input with(Input.Received received, long correlation, Message message) {
        return new Input.Received(received.nowNanos(), received.from(), received.lane(), correlation, message);
    }
}
