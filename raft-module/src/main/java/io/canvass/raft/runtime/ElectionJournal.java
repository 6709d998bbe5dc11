package io.canvass.raft.runtime;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.ResignReason;
import io.canvass.raft.core.RoundId;
import io.canvass.raft.progress.HandoverReason;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records recent elections by observing the core's inputs and effects. It does not influence the protocol. Used on the
 * core thread, except for {@link #elections} and {@link #voteAnswers}.
 */
final class ElectionJournal {
    static final int MAX_ELECTIONS = 32;
    /** Steps are limited per election, because rounds repeat for as long as there is no majority. */
    static final int MAX_FIRST_STEPS = 4;

    static final int MAX_LAST_STEPS = 8;
    /** Rounds to track at once: the open round and any that ended in the same step. */
    private static final int MAX_ROUNDS = 4;

    private static final long NANOS_PER_MILLI = 1_000_000;
    /** When to warn about an unfinished election. The last interval repeats. */
    private static final long[] REMINDERS_MILLIS = {10_000, 60_000, 300_000};

    private final Logger log;
    private final String self;
    private final RaftListener listener;
    private final LongSupplier wallMillis;
    private final Deque<Election> over = new ArrayDeque<>();
    private final Map<RoundId, Answers> answers = new LinkedHashMap<>();
    private final VoteAnswers ownAnswers = new VoteAnswers();
    private long number;
    private BiFunction<String, Long, Optional<HandoverReason>> handovers = (_, _) -> Optional.empty();
    private @Nullable Open open;
    private ReplicaKey vote;
    private long voteEpoch;
    private String leader = "";
    private long epoch;
    /** When the leader last sent entries or a heartbeat; -1 if never. The published status may miss the latest one. */
    private long heardNanos = -1;
    private volatile List<Election> published = List.of();

    /** The voters that one round asked, and those that granted their vote. */
    private static final class Answers {
        final TreeSet<String> asked = new TreeSet<>();
        final TreeSet<String> granted = new TreeSet<>();
    }

    /** The election in progress. */
    private static final class Open {
        final Election beginning;
        final long begunNanos;
        final List<Election.Step> first = new ArrayList<>();
        final Deque<Election.Step> last = new ArrayDeque<>();
        long omitted;
        int reminders;
        boolean told;

        Open(Election beginning, long begunNanos) {
            this.beginning = beginning;
            this.begunNanos = begunNanos;
        }

        long ageMillis(long nowNanos) {
            return (nowNanos - begunNanos) / NANOS_PER_MILLI;
        }

        void add(Election.Step step) {
            if (first.size() < MAX_FIRST_STEPS) {
                first.add(step);
                return;
            }
            last.addLast(step);
            if (last.size() > MAX_LAST_STEPS) {
                last.removeFirst();
                omitted++;
            }
        }

        Election so(long tookMillis, String leader, long epoch) {
            List<Election.Step> steps = new ArrayList<>(first);
            steps.addAll(last);
            return new Election(
                    beginning.number(),
                    beginning.self(),
                    beginning.begunAtMillis(),
                    tookMillis,
                    beginning.cause(),
                    beginning.by(),
                    beginning.formerLeader(),
                    beginning.formerEpoch(),
                    beginning.contactAgeMillis(),
                    steps,
                    omitted,
                    leader,
                    epoch);
        }
    }

    /** @param state the hard state at startup, when no leader is known yet */
    ElectionJournal(String self, HardState state, long nowNanos, LongSupplier wallMillis, RaftListener listener) {
        this(self, state, nowNanos, wallMillis, listener, LoggerFactory.getLogger(ElectionJournal.class));
    }

    ElectionJournal(
            String self, HardState state, long nowNanos, LongSupplier wallMillis, RaftListener listener, Logger log) {
        this.wallMillis = wallMillis;
        this.log = log;
        this.self = self;
        this.listener = listener;
        this.vote = state.vote();
        this.voteEpoch = state.epoch();
        this.epoch = state.epoch();
        begin(Election.Cause.STARTED, "", nowNanos, -1);
    }

    /** @param announced why a node has announced that it gives up the leadership of an epoch, if it has */
    void explainWith(BiFunction<String, Long, Optional<HandoverReason>> announced) {
        handovers = announced;
    }

    /** The recorded elections, oldest first. The last may be in progress. May be called from any thread. */
    List<Election> elections() {
        return published;
    }

    /** May be called from any thread. */
    List<VoteAnswer> voteAnswers() {
        return ownAnswers.recent();
    }

    /**
     * Records one step of the core.
     *
     * @param input null for the startup step
     * @param lastContactNanos when this replica last heard from its leader or, if it is the leader, from a majority; -1
     *     if never
     */
    void stepped(@Nullable Input input, List<Effect> effects, long nowNanos, long lastContactNanos) {
        if (input instanceof Input.Received received && received.message() instanceof Message.VoteResponse response) {
            answered(received.from(), response);
        } else if (input instanceof Input.Received received && received.message() instanceof Message.VoteRequest request) {
            ownAnswers.asked(received.from().nodeId(), request, effects, wallMillis.getAsLong());
        }
        for (Effect effect : effects) {
            if (effect instanceof Effect.RoleChanged changed && open == null && isNews(changed)) {
                long age = lastContactNanos < 0 ? -1 : (nowNanos - Math.max(lastContactNanos, heardNanos)) / NANOS_PER_MILLI;
                Election.Cause cause = handovers.apply(leader, epoch).map(ElectionJournal::causeOf).orElse(cause(input, changed));
                begin(cause, sender(input), nowNanos, age);
            }
        }
        // Record the end of a round before the vote that ended it.
        for (Effect effect : effects) {
            if (effect instanceof Effect.RoundEnded ended) {
                ended(open, ended, nowNanos);
            }
        }
        for (Effect effect : effects) {
            observe(effect, nowNanos);
        }
        for (Effect effect : effects) {
            if (effect instanceof Effect.RoleChanged changed) {
                settle(changed, nowNanos);
            }
        }
        if (input instanceof Input.Received received && isFromLeader(received)) {
            heardNanos = nowNanos;
        }
        Open left = open;
        if (left != null && !left.told) {
            left.told = true;
            log.info("{}", ElectionStory.beginning(left.beginning));
        }
    }

    /** Logs a warning if an election is taking long. Call it periodically. */
    void remind(long nowNanos) {
        Open current = open;
        if (current == null) {
            return;
        }
        int last = REMINDERS_MILLIS.length - 1;
        long due = current.reminders <= last
                ? REMINDERS_MILLIS[current.reminders]
                : REMINDERS_MILLIS[last] * (current.reminders - last + 1);
        long age = current.ageMillis(nowNanos);
        if (age >= due) {
            current.reminders++;
            log.warn("No leader for {} s. {}", age / 1000, current.so(-1, "", epoch).story());
        }
    }

    private void answered(ReplicaKey from, Message.VoteResponse response) {
        Answers round = answers.get(response.round());
        if (round != null && response.granted()) {
            round.granted.add(from.nodeId());
        }
    }

    private boolean isFromLeader(Input.Received received) {
        return received.message() instanceof Message.AppendRequest append
                && append.epoch() == epoch
                && received.from().nodeId().equals(leader);
    }

    private boolean isNews(Effect.RoleChanged changed) {
        return changed.epoch() != epoch || !changed.leader().nodeId().equals(leader);
    }

    // ---- causes

    /** @param input null for the startup step */
    private Election.Cause cause(@Nullable Input input, Effect.RoleChanged changed) {
        ResignReason resigned = changed.resigned();
        if (resigned != null) {
            return causeOf(resigned);
        }
        return switch (input) {
            case null -> Election.Cause.STARTED;
            case Input.Received received -> causeOf(received.message());
            case Input.PeerGone _ -> Election.Cause.LEADER_GONE;
            // A leader that resigns always gives a reason. No reason was given, so this replica was a follower, and its
            // timer must have expired.
            case Input.TimeReached _,
                    Input.Paused _,
                    Input.Propose _,
                    Input.Read _,
                    Input.ReadAnswered _,
                    Input.ChangeMembers _,
                    Input.TransferTo _,
                    Input.Resign _,
                    Input.Persisted _,
                    Input.LogRead _,
                    Input.LogReadFailed _,
                    Input.PeerLost _,
                    Input.Compact _,
                    Input.Throttle _,
                    Input.SnapshotInstalled _,
                    Input.StorageFailed _ -> Election.Cause.LEADER_SILENT;
        };
    }

    private static Election.Cause causeOf(HandoverReason reason) {
        return switch (reason) {
            case LOG_STALLED -> Election.Cause.LEADER_LOG_STALLED;
            case APPLY_STALLED -> Election.Cause.LEADER_APPLY_STALLED;
            case COMMIT_STALLED -> Election.Cause.LEADER_COMMIT_STALLED;
            case UNREACHABLE -> Election.Cause.LEADER_UNREACHABLE;
            case DECLARED -> Election.Cause.LEADER_CANNOT_STORE;
            case SLOW -> Election.Cause.LEADER_SLOW;
            case PRIORITY -> Election.Cause.HIGHER_PRIORITY;
        };
    }

    private static Election.Cause causeOf(ResignReason reason) {
        return switch (reason) {
            case SHUTDOWN, REQUESTED -> Election.Cause.RESIGNED;
            case QUORUM_LOST -> Election.Cause.QUORUM_LOST;
            case DISK_STALLED -> Election.Cause.DISK_STALLED;
            case STORAGE_FAILED -> Election.Cause.STORAGE_FAILED;
            case REMOVED -> Election.Cause.REMOVED;
        };
    }

    private Election.Cause causeOf(Message message) {
        return switch (message) {
            case Message.VoteRequest request ->
                request.transfer() ? Election.Cause.OTHER_TAKES_OVER : Election.Cause.OTHER_CAMPAIGNS;
            // The leader of a higher epoch may resign before this replica hears of that epoch.
            case Message.ResigningRequest request ->
                request.epoch() > epoch ? Election.Cause.OTHER_LEADS : Election.Cause.LEADER_RESIGNED;
            case Message.TransferRequest _ -> Election.Cause.TRANSFER_ORDERED;
            case Message.TransferResponse response when response.accepted() -> Election.Cause.OTHER_TAKES_OVER;
            case Message.AppendRequest _, Message.SnapshotRequest _ -> Election.Cause.OTHER_LEADS;
            case Message.ReadIndexRequest _, Message.Response _ -> Election.Cause.HIGHER_EPOCH;
        };
    }

    private static String sender(@Nullable Input input) {
        return input instanceof Input.Received received ? received.from().nodeId() : "";
    }

    // ---- events

    private void begin(Election.Cause cause, String by, long nowNanos, long contactAgeMillis) {
        Election beginning = new Election(
                ++number,
                self,
                wallMillis.getAsLong(),
                -1,
                cause,
                by,
                leader,
                epoch,
                contactAgeMillis,
                List.of(),
                0,
                "",
                epoch);
        open = new Open(beginning, nowNanos);
        publish(beginning);
        listener.electionBegan(beginning);
    }

    private void observe(Effect effect, long nowNanos) {
        Open current = open;
        if (effect instanceof Effect.Persist write) {
            ReplicaKey given = write.state().vote();
            boolean known = given.equals(vote) && write.state().epoch() == voteEpoch;
            boolean news = !known && given.isKnown() && !given.nodeId().equals(self);
            vote = given;
            voteEpoch = write.state().epoch();
            if (news && current != null) {
                add(current, new Election.Step.Voted(current.ageMillis(nowNanos), given, write.state().epoch()));
            }
        } else if (effect instanceof Effect.Send send && send.message() instanceof Message.VoteRequest request) {
            asked(request.round(), send.to());
        }
    }

    private void asked(RoundId round, ReplicaKey voter) {
        if (!answers.containsKey(round) && answers.size() == MAX_ROUNDS) {
            answers.remove(answers.keySet().iterator().next());
        }
        answers.computeIfAbsent(round, r -> new Answers()).asked.add(voter.nodeId());
    }

    private void ended(@Nullable Open current, Effect.RoundEnded ended, long nowNanos) {
        Answers round = answers.remove(ended.round().id());
        if (current == null) {
            return;
        }
        TreeSet<String> granted = new TreeSet<>();
        TreeSet<String> unanswered = new TreeSet<>();
        if (round != null) {
            granted.addAll(round.granted);
            granted.removeAll(ended.round().refusedBy().keySet());
            unanswered.addAll(round.asked);
            unanswered.removeAll(round.granted);
            unanswered.removeAll(ended.round().refusedBy().keySet());
        }
        if (ended.round().granted() > granted.size()) {
            granted.add(self);
        }
        add(
                current,
                new Election.Step.Asked(
                        current.ageMillis(nowNanos), ended.round(), List.copyOf(granted), List.copyOf(unanswered)));
    }

    private void add(Open current, Election.Step step) {
        current.add(step);
        publish(current.so(-1, "", epoch));
    }

    private void settle(Effect.RoleChanged changed, long nowNanos) {
        leader = changed.leader().nodeId();
        epoch = changed.epoch();
        Open current = open;
        if (current == null) {
            return;
        }
        if (leader.isEmpty()) {
            publish(current.so(-1, "", epoch));
            return;
        }
        Election ended = current.so(Math.max(0, current.ageMillis(nowNanos)), leader, epoch);
        open = null;
        publish(ended);
        over.addLast(ended);
        if (over.size() > MAX_ELECTIONS) {
            over.removeFirst();
        }
        log.info("{}", ended.story());
        listener.electionEnded(ended);
    }

    private void publish(Election newest) {
        List<Election> all = new ArrayList<>(over);
        if (all.size() == MAX_ELECTIONS) {
            all.removeFirst();
        }
        all.add(newest);
        published = List.copyOf(all);
    }
}
