package io.canvass.kv.node.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.canvass.proto.kv.v1.Alarm;
import io.canvass.raft.runtime.RaftStatus;

/**
 * Builds the list of alarms. An alarm asks for an operator's attention, but does not itself take the node out of
 * service.
 */
final class AlarmList {
    private static final String MARK = ": ";

    private AlarmList() {}

    /**
     * @param seenMessages the number of rejected peer messages that an operator has acknowledged
     * @param others the alarms of other components
     */
    static List<Alarm> of(NodeStatus nodeStatus, long seenMessages, List<Alarm> others) {
        RaftStatus status = nodeStatus.status();
        List<Alarm> alarms = new ArrayList<>();
        // If another alarm explains the halt, there is no damaged data to repair.
        nodeStatus.damage()
                .filter(what -> others.stream().noneMatch(other -> other.getDetail().equals(what)))
                .ifPresent(what -> alarms.add(alarm("CORRUPT", what)));
        nodeStatus.stuck().ifPresent(what -> alarms.add(alarm("STUCK", what)));
        if (nodeStatus.stuck().isEmpty() && status.stalledWriteMillis() > nodeStatus.electionTimeoutMillis()) {
            alarms.add(alarm("DISK_SLOW", "A write has waited for the disk for " + NodeStatus.formatAge(status.stalledWriteMillis())));
        }
        nodeStatus.outage()
                .filter(outage -> needsAlarm(outage) && others.stream().noneMatch(other -> other.getDetail().equals(outage.reason())))
                .ifPresent(outage -> alarms.add(alarm("NOT_SERVING", outage.reason())));
        strangeMessages(status, seenMessages).ifPresent(alarms::add);
        alarms.addAll(others);
        return alarms;
    }

    /** The other outages have their own alarm, or are planned and short. */
    private static boolean needsAlarm(Outage outage) {
        return switch (outage.kind()) {
            case REMOVED, JOINING, CATCHING_UP, STALLED, CUT_OFF, NO_LEADER -> true;
            case STUCK, DAMAGED, STARTING, EMPTY_START, AWAITING_PROMOTION, STOPPING -> false;
        };
    }

    /** This alarm reports a past event, so it stays until an operator disarms it. */
    static Optional<Alarm> strangeMessages(RaftStatus status, long seen) {
        long unseen = status.refusedMessages() - seen;
        return unseen > 0
                ? Optional.of(alarm(
                                "STRANGE_MESSAGES", "Received " + unseen + " messages that a correct peer of this"
                                        + " cluster never sends")
                        .toBuilder()
                        .setRemembered(true)
                        .build())
                : Optional.empty();
    }

    /** Formats an alarm for the health report. */
    static String text(Alarm alarm) {
        return alarm.getCode() + MARK + alarm.getDetail();
    }

    static Alarm remembered(Alarm alarm) {
        return alarm.toBuilder().setRemembered(true).build();
    }

    private static Alarm alarm(String code, String detail) {
        return Alarm.newBuilder().setCode(code).setDetail(detail).build();
    }
}
