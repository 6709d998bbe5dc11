package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.Role;

/**
 * Checks that a leader loses its quorum only if no majority has answered while it listened for an election timeout. A
 * heartbeat response that waits for the follower's disk counts as sent, provided that its epoch is durable.
 */
final class SlowIsNotDead implements Observer {
    /** A heartbeat response, with the heartbeat's send time on the leader's clock. */
    private record Answer(int follower, long life, long epoch, long sentAtNanos) {}

    private final List<Answer> heldBack = new ArrayList<>();
    /** For each epoch, when each follower's newest response arrived, plus the leader's pauses since. */
    private final Map<Long, Map<Integer, Long>> arrived = new HashMap<>();

    private final Simulation simulation;

    SlowIsNotDead(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void started(SimulatedReplica replica) {
        heldBack.removeIf(answer -> answer.follower() == replica.number());
    }

    @Override
    public void stepped(Step step) {
        if (step.input() instanceof Input.Paused paused && step.before() instanceof Role.Leader) {
            arrived.computeIfAbsent(step.stateBefore().epoch(), _ -> new HashMap<>()).replaceAll((_, at) -> at + paused.pausedNanos());
        }
        if (step.input() instanceof Input.Received received) {
            switch (received.message()) {
                case Message.AppendRequest request when isHeartbeat(received, request) -> noteHeldBack(step, request);
                case Message.AppendResponse response when isToItsLeader(step, response) ->
                    arrived.computeIfAbsent(response.epoch(), epoch -> new HashMap<>())
                            .merge(numberOf(received), received.nowNanos(), Math::max);
                default -> {}
            }
        }
        if (step.before() instanceof Role.Leader
                && !(step.after() instanceof Role.Leader)
                && isForWantOfAQuorum(step)) {
            judge(step);
        }
    }

    private static boolean isToItsLeader(Step step, Message.AppendResponse response) {
        return step.before() instanceof Role.Leader
                && response.epoch() == step.stateBefore().epoch()
                && !(response.result() instanceof Message.AppendResult.Fenced);
    }

    private int numberOf(Input.Received received) {
        return simulation.replica(received.from().nodeId()).number();
    }

    private static boolean isHeartbeat(Input.Received received, Message.AppendRequest request) {
        return received.lane() == Lane.CONTROL && request.entries().isEmpty();
    }

    private void noteHeldBack(Step step, Message.AppendRequest request) {
        for (Effect effect : step.outcome().effects()) {
            if (effect instanceof Effect.Send send
                    && send.after() > 0
                    && send.message() instanceof Message.AppendResponse response
                    && response.epoch() == request.epoch()) {
                heldBack.add(answerOf(step.replica(), response));
            }
        }
    }

    private static Answer answerOf(SimulatedReplica follower, Message.AppendResponse response) {
        return new Answer(follower.number(), follower.life(), response.epoch(), response.sentAtNanos());
    }

    @Override
    public void sent(SimulatedReplica from, Effect.Send send) {
        if (send.message() instanceof Message.AppendResponse response) {
            heldBack.remove(answerOf(from, response));
        }
    }

    private static boolean isForWantOfAQuorum(Step step) {
        SimulatedReplica replica = step.replica();
        return step.stateAfter().epoch() == step.stateBefore().epoch()
                && !(step.input() instanceof Input.Resign)
                && !(step.input() instanceof Input.StorageFailed)
                && replica.isVoterIn(replica.core().configuration());
    }

    private void judge(Step step) {
        SimulatedReplica leader = step.replica();
        Configuration configuration = leader.core().configuration();
        long epoch = step.stateBefore().epoch();
        List<String> answering = new ArrayList<>(List.of(leader.key().nodeId()));
        for (SimulatedReplica voter : simulation.votersOf(configuration)) {
            if (voter != leader && leader.clock() - newestAnswer(voter, epoch) < RunOptions.TIMEOUT_NANOS) {
                answering.add(voter.key().nodeId());
            }
        }
        if (answering.size() >= configuration.majority()) {
            throw new InvariantViolation(
                    "SlowIsNotDead",
                    leader.key().nodeId() + " resigns in epoch " + epoch + " for want of a quorum, but " + answering
                            + " answer, if their disks let them");
        }
    }

    private long newestAnswer(SimulatedReplica voter, long epoch) {
        long newest = arrived.getOrDefault(epoch, Map.of()).getOrDefault(voter.number(), Long.MIN_VALUE / 2);
        if (voter.isUp() && !voter.disk().isBroken() && voter.disk().hardState().epoch() == epoch) {
            for (Answer answer : heldBack) {
                if (answer.follower() == voter.number() && answer.epoch() == epoch) {
                    newest = Math.max(newest, answer.sentAtNanos());
                }
            }
        }
        return newest;
    }
}
