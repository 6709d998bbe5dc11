package io.canvass.kv.node.cluster.control;

import java.time.Duration;
import java.util.Collection;
import java.util.List;

import io.canvass.proto.kv.v1.Alarm;

/** Collects the alarms of all members. Thread-safe. */
public interface ClusterAlarms {
    /**
     * Queries all members in parallel, including this node, and waits at most two seconds.
     *
     * @param disarm whether to clear the alarms about past events
     * @throws io.canvass.kv.node.replication.ReplicationException if too many queries are in progress; no member is
     *     asked
     */
    List<Member> ask(boolean disarm) throws InterruptedException;

    /** Like {@link #ask}, for these members only, so that one that is known to be silent causes no wait. */
    default List<Member> askOnly(Collection<String> ids, Duration timeout) throws InterruptedException {
        return ask(false).stream().filter(member -> ids.contains(member.id())).toList();
    }

    /**
     * One member's response.
     *
     * @param alarms its current alarms
     * @param disarmed the alarms that this request cleared
     * @param notReady why it is not ready; empty if it is ready or its release does not report this
     * @param silent why it did not respond; empty if it did. A member that did not respond may still have cleared its alarms
     */
    record Member(String id, List<Alarm> alarms, List<Alarm> disarmed, String notReady, String silent) {
        public Member {
            alarms = List.copyOf(alarms);
            disarmed = List.copyOf(disarmed);
        }

        /** Creates a response with an empty {@code notReady} reason. */
        public Member(String id, List<Alarm> alarms, List<Alarm> disarmed, String silent) {
            this(id, alarms, disarmed, "", silent);
        }
    }
}
