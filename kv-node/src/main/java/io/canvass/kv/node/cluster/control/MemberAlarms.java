package io.canvass.kv.node.cluster.control;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

import io.canvass.kv.node.cluster.control.ClusterAlarms.Member;
import io.canvass.kv.node.replication.NodeAlarms;
import io.canvass.kv.node.replication.PeerAccess;
import io.canvass.kv.node.replication.PeerCall;
import io.canvass.kv.node.replication.PeerReply;
import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.proto.kv.v1.AlarmsGrpc;
import io.canvass.proto.kv.v1.AlarmsRequest;
import io.canvass.proto.kv.v1.AlarmsResponse;

/**
 * Queries each current member directly, so it works without a leader. Blocks the calling thread.
 *
 * <p>Four classes query the members. They share no answers, because each treats a silent member differently. This one
 * never reuses an answer: a request may clear alarms, and a silent voter must count as faulty before another one stops.
 * {@code SharedSurveys} shows a slow member's previous answer, so that pages do not wait. {@code PeerInfoCache} forgets
 * a member that disconnects, because the leader writes its answers to the log. {@code EtcdUrls} keeps a silent member's
 * answer, even on disk.
 */
final class MemberAlarms implements ClusterAlarms {
    /** Maximum concurrent queries on this node. */
    static final int MAX_IN_FLIGHT = 16;

    private final RaftAccess raft;
    private final PeerAccess peers;
    private final NodeAlarms here;
    private final long timeoutMillis;
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);

    MemberAlarms(RaftAccess raft, PeerAccess peers, NodeAlarms here, long timeoutMillis) {
        this.raft = raft;
        this.peers = peers;
        this.here = here;
        this.timeoutMillis = timeoutMillis;
    }

    @Override
    public List<Member> ask(boolean disarm) throws InterruptedException {
        return ask(_ -> true, disarm, Duration.ofMillis(timeoutMillis));
    }

    private List<Member> ask(Predicate<String> wanted, boolean disarm, Duration timeout) throws InterruptedException {
        if (!inFlight.tryAcquire()) {
            throw new ReplicationException(
                    Reason.OVERLOADED, MAX_IN_FLIGHT + " alarm requests are in progress on this node");
        }
        try {
            return answers(wanted, disarm, timeout);
        } finally {
            inFlight.release();
        }
    }

    @Override
    public List<Member> askOnly(Collection<String> ids, Duration timeout) throws InterruptedException {
        return ask(ids::contains, false, timeout);
    }

    private List<Member> answers(Predicate<String> wanted, boolean disarm, Duration timeout) throws InterruptedException {
        String self = raft.status().self().nodeId();
        Map<String, PeerCall<AlarmsResponse>> asked = new TreeMap<>();
        Set<String> others = new TreeSet<>();
        raft.configuration().members().forEach(member -> others.add(member.key().nodeId()));
        others.remove(self);
        others.removeIf(wanted.negate());
        AlarmsRequest request = AlarmsRequest.newBuilder()
                .setClusterId(Uuids.bytes(raft.status().clusterId()))
                .setDisarm(disarm)
                .build();
        others.forEach(id -> asked.put(id, peers.ask(id, AlarmsGrpc.getTellMethod(), request, timeout)));
        Map<String, Member> members = new TreeMap<>();
        if (wanted.test(self)) {
            members.put(self, said(self, AlarmService.answer(here, disarm)));
        }
        for (Map.Entry<String, PeerCall<AlarmsResponse>> call : asked.entrySet()) {
            String id = call.getKey();
            members.put(id, switch (call.getValue().await()) {
                case PeerReply.Answered<AlarmsResponse> answered -> said(id, answered.response());
                case PeerReply.Failed<AlarmsResponse> failed -> silent(id, failed);
            });
        }
        return List.copyOf(members.values());
    }

    private static Member said(String id, AlarmsResponse answer) {
        return new Member(id, answer.getAlarmsList(), answer.getDisarmedList(), answer.getNotReady(), "");
    }

    private static Member silent(String id, PeerReply.Failed<AlarmsResponse> failed) {
        return new Member(id, List.of(), List.of(), switch (failed.status().getCode()) {
            case DEADLINE_EXCEEDED -> "it did not answer in time";
            default -> failed.status().getCode() + ", " + failed.why();
        });
    }
}
