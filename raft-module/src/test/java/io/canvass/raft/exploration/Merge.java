package io.canvass.raft.exploration;

import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.RoundId;

/**
 * How each field of the core is normalized in a canonical copy. Fields not listed in {@link #FIELDS} are unchanged.
 * Each constant explains why its normalization loses no behaviour.
 */
enum Merge {
    /** Unchanged. */
    KEEP,
    /** Supplied from outside and identical in all states: configuration, clock, random source. */
    SHARE,
    /** The current time. */
    NOW,
    /** A past time. Only its age matters, up to T. */
    PAST,
    /** A time from which turns are counted, or -1. Only its age matters, up to 2 T, when the last turn is over. */
    LOSS,
    /** A deadline. All overdue deadlines are equivalent. */
    DUE,
    /** Like {@link #DUE}, but it may be unset. */
    DUE_OR_NEVER,
    /** A deadline that is never reached (see {@link Cluster#COMMIT_DELAY}). It only matters whether it is set. */
    FAR,
    /** Used only for health reports, lease reads or transfers. */
    FORGOTTEN,
    /** An ID counter. It only has to be above all IDs that {@link Naming} assigns. */
    COUNTER,
    /** A contact count. It is only compared for equality with the count in the replica's pre-vote round. */
    CONTACTS,
    ROUND,
    CORRELATIONS,
    SESSION,
    READ_ID,
    /** A write token, relative to the last durable token. */
    TOKEN,
    /** A counter or measurement whose value does not affect the outcome of a step. */
    ZERO,
    /** Left over from the step before, and emptied when the next one begins. */
    SCRATCH;

    private static final long NEXT = 5_000;
    private static final long CONTACTS_NOW = 10;
    private static final String CORE = "io.canvass.raft.core.";

    private static final Map<String, Merge> FIELDS = table();

    private static Map<String, Merge> table() {
        Map<String, Merge> table = new HashMap<>();
        table.put("ReplicaState.config", SHARE);
        table.put("ReplicaState.random", SHARE);
        table.put("ReplicaState.now", NOW);
        table.put("ReplicaState.startedAtNanos", PAST);
        table.put("ReplicaState.boot", ZERO);
        table.put("ReplicaState.roundSequence", COUNTER);
        table.put("ReplicaState.correlation", COUNTER);
        table.put("ReplicaState.session", COUNTER);
        table.put("ReplicaState.effects", SCRATCH);
        table.put("ReplicaState.afterWrite", SCRATCH);
        table.put("ReplicaState.afterEpoch", SCRATCH);
        table.put("ReplicaState$EpochMemory.contacts", CONTACTS);
        table.put("ReplicaState$EpochMemory.lastContactNanos", LOSS);
        table.put("ReplicaState$EpochMemory.goneAtNanos", LOSS);
        table.put("ReplicaState$EpochMemory.resignedAtNanos", FORGOTTEN);
        table.put("ElectionTimer$At.deadlineNanos", DUE);
        table.put("ElectionTimer$WhenDurable.tokenSequence", TOKEN);
        table.put("Role$Resigned.resendAtNanos", DUE);
        table.put("Role$Resigned.resendUntilNanos", DUE);
        table.put("Round.id", ROUND);
        table.put("Round.voters", SHARE);
        table.put("Round.requests", CORRELATIONS);
        table.put("Round.contacts", CONTACTS);
        table.put("Elections.preVoteRounds", ZERO);
        table.put("LeaderRequests.commitAtFirstContact", FORGOTTEN);
        table.put("LeaderRequests.epochAtFirstContact", FORGOTTEN);
        table.put("ForwardedReads.lastReadId", READ_ID);
        table.put("ForwardedReads$Asked.readId", READ_ID);
        table.put("ForwardedReads$Asked.deadlineNanos", DUE);
        table.put("LeaderReads$Asker$Peer.readId", READ_ID);
        table.put("LeaderReads$Asker$Peer.correlation", ZERO);
        table.put("Replication.config", SHARE);
        table.put("LogSender.config", SHARE);
        table.put("Replication.nextHeartbeatNanos", DUE);
        table.put("LogSender.commitNoticeNanos", FAR);
        table.put("LogSender.promptNoticeNanos", DUE_OR_NEVER);
        table.put("Progress.promptUntilNanos", DUE);
        table.put("Progress.tripPeriod", ZERO);
        table.put("Progress.tripNanos", ZERO);
        table.put("Progress.earlierTripNanos", ZERO);
        table.put("ProposalGate.timedIndex", ZERO);
        table.put("ProposalGate.proposals", ZERO);
        table.put("ProposalGate.appendedNanos", ZERO);
        table.put("ProposalGate.score", ZERO);
        table.put("Progress.session", SESSION);
        table.put("Progress.matchedNanos", PAST);
        table.put("Progress.contactNanos", PAST);
        table.put("Progress.silentSinceNanos", PAST);
        table.put("Replication.secondLookNanos", DUE_OR_NEVER);
        table.put("Progress.leaseNanos", FORGOTTEN);
        table.put("Progress.lastHeardNanos", PAST);
        table.put("Progress.lostNanos", FORGOTTEN);
        table.put("Progress$Inflight.sentAtNanos", PAST);
        table.put("ReplicaLog.lastToken", TOKEN);
        table.put("ReplicaLog.durableToken", TOKEN);
        table.put("ReplicaLog.epochToken", TOKEN);
        table.put("ReplicaLog.installedToken", TOKEN);
        table.put("ReplicaLog$PendingWrite.sequence", TOKEN);
        table.put("ReplicaLog.generation", ZERO);
        table.keySet().forEach(Merge::requireField);
        return table;
    }

    /** Detects renamed fields, which would otherwise silently skip normalization. */
    private static void requireField(String name) {
        int dot = name.indexOf('.');
        try {
            Class<?> type = Class.forName(CORE + name.substring(0, dot));
            if (Modifier.isStatic(type.getDeclaredField(name.substring(dot + 1)).getModifiers())) {
                throw new IllegalStateException(name + " is not an instance field");
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The core has no field " + name + " to normalize", e);
        }
    }

    static Merge of(Class<?> type, String field) {
        String name = type.getName();
        return name.startsWith(CORE) ? FIELDS.getOrDefault(name.substring(CORE.length()) + "." + field, KEEP) : KEEP;
    }

    /** The canonical value of a number, a round ID, or a round's correlation IDs. */
    Object apply(Object value, Naming naming) {
        return switch (this) {
            case NOW -> Cluster.NOW;
            case PAST -> naming.past((Long) value);
            case LOSS -> naming.loss((Long) value);
            case DUE -> naming.due((Long) value);
            case DUE_OR_NEVER -> (Long) value == Outcome.NEVER ? value : Long.valueOf(naming.due((Long) value));
            case FAR -> (Long) value == Outcome.NEVER ? value : Long.valueOf(Cluster.NOW + Cluster.COMMIT_DELAY);
            case FORGOTTEN -> -1L;
            case COUNTER -> NEXT;
            case CONTACTS -> naming.contacts() < 0 || (Long) value == naming.contacts() ? CONTACTS_NOW
                    : CONTACTS_NOW - 1;
            case ROUND -> naming.round((RoundId) value);
            case CORRELATIONS -> correlations((Map<?, ?>) value, naming);
            case SESSION -> Naming.CURRENT_SESSION;
            case READ_ID -> Naming.readId((Long) value);
            case TOKEN -> naming.token((Long) value);
            case ZERO -> 0L;
            case KEEP, SHARE, SCRATCH -> throw new IllegalStateException(this + " changes nothing");
        };
    }

    private static Map<String, Long> correlations(Map<?, ?> requests, Naming naming) {
        Map<String, Long> renamed = new TreeMap<>();
        requests.forEach((node, number) ->
                renamed.put((String) node, naming.correlation((String) node, (Long) number)));
        return Map.copyOf(renamed);
    }
}
