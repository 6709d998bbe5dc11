package io.canvass.kv.node.cluster.control;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

import io.canvass.kv.node.cluster.reports.Survey;
import io.canvass.kv.node.cluster.reports.Surveys;
import io.canvass.kv.node.replication.PeerAccess;
import io.canvass.kv.node.replication.PeerReply;
import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.proto.kv.v1.AlarmsGrpc;
import io.canvass.proto.kv.v1.AlarmsRequest;
import io.canvass.proto.kv.v1.AlarmsResponse;
import io.canvass.proto.kv.v1.StatusReport;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.RaftStatus;

/**
 * Asks each member directly. Pages poll these reports, so all callers share one request per member and topic. While a member
 * is slow, a caller gets that member's previous answer instead of waiting.
 */
final class SharedSurveys implements Surveys {
    private final Host host;
    private final RaftAccess raft;
    private final PeerAccess peers;
    private final Function<AlarmsRequest, AlarmsResponse> here;
    private final Map<String, String> urls;
    private final Times times;

    // Guarded by this.
    private final Map<Topic, Map<String, Query>> queries = new HashMap<>();

    /**
     * @param reuse the least time between two requests to a member
     * @param patience how long after a request's start callers wait, if the previous answer can stand in
     * @param standIn how long after its request's start the previous answer can do so
     * @param timeout when a member counts as unreachable
     */
    record Times(Duration reuse, Duration patience, Duration standIn, Duration timeout) {
        static final Times DEFAULT = new Times(Duration.ofMillis(200), Duration.ofMillis(200), Duration.ofSeconds(3), Duration.ofSeconds(1));
    }

    private record Query(long startNanos, CompletableFuture<Survey.Answer> answer, Optional<Survey.Answer> previous) {}

    /** @param urls fallback base URLs by node ID, for members whose configuration has none */
    SharedSurveys(Host host, RaftAccess raft, PeerAccess peers, Function<AlarmsRequest, AlarmsResponse> here, Map<String, String> urls, Times times) {
        this.host = host;
        this.raft = raft;
        this.peers = peers;
        this.here = here;
        this.urls = Map.copyOf(urls);
        this.times = times;
    }

    @Override
    public Survey ask(Topic topic) throws InterruptedException {
        RaftStatus status = raft.status();
        Map<String, Query> current = refresh(topic, status);
        List<Survey.Member> members = new ArrayList<>();
        for (Configuration.Member member : status.configuration().members()) {
            String id = member.key().nodeId();
            members.add(new Survey.Member(id, standing(status, member.key()), member.address(),
                    member.url().isEmpty() ? urls.getOrDefault(id, "") : member.url(), await(Objects.requireNonNull(current.get(id)))));
        }
        if (topic == Topic.STATUS && !current.containsKey(status.self().nodeId())) {
            members.add(outsider(status, members));
        }
        members.sort(Comparator.comparing(Survey.Member::id));
        return new Survey(status.clusterId().toString(), status.self().nodeId(), host.currentTimeMillis(), members);
    }

    private static Survey.Standing standing(RaftStatus status, ReplicaKey member) {
        if (!status.configuration().isVoter(member)) {
            return Survey.Standing.OBSERVER;
        }
        return VoterHealth.hasLostDisk(status, member) ? Survey.Standing.LOST_DISK : Survey.Standing.VOTER;
    }

    /** A node with an empty disk leaves itself out of its configuration. Only the others know that its node ID is a voter's. */
    private Survey.Member outsider(RaftStatus status, List<Survey.Member> others) {
        String id = status.self().nodeId();
        boolean voter = status.configurationIndex() == 0 && others.stream()
                .map(other -> other.answer().response().getStatus())
                .max(Comparator.comparingLong(StatusReport::getCommitIndex))
                .filter(report -> report.getVotersList().contains(id))
                .isPresent();
        return new Survey.Member(id, voter ? Survey.Standing.LOST_DISK : Survey.Standing.OUTSIDE, "", urls.getOrDefault(id, ""),
                send(id, status, AlarmsRequest.newBuilder().setStatus(true).build()).join());
    }

    private synchronized Map<String, Query> refresh(Topic topic, RaftStatus status) {
        AlarmsRequest request = AlarmsRequest.newBuilder()
                .setClusterId(Uuids.bytes(status.clusterId()))
                .setStatus(topic == Topic.STATUS)
                .setElections(topic == Topic.ELECTIONS)
                .build();
        Map<String, Query> earlier = queries.getOrDefault(topic, Map.of());
        Map<String, Query> current = new HashMap<>();
        long now = host.nanoTime();
        for (Configuration.Member member : status.configuration().members()) {
            String id = member.key().nodeId();
            Query last = earlier.get(id);
            if (last != null && (!last.answer().isDone() || now - last.startNanos() < times.reuse().toNanos())) {
                current.put(id, last);
                continue;
            }
            Optional<Survey.Answer> previous = Optional.ofNullable(last)
                    .filter(query -> now - query.startNanos() < times.standIn().toNanos())
                    .map(query -> query.answer().join());
            current.put(id, new Query(now, send(id, status, request), previous));
        }
        queries.put(topic, current);
        return current;
    }

    private CompletableFuture<Survey.Answer> send(String id, RaftStatus status, AlarmsRequest request) {
        long askedMillis = host.currentTimeMillis();
        CompletableFuture<PeerReply<AlarmsResponse>> reply = id.equals(status.self().nodeId())
                ? CompletableFuture.completedFuture(new PeerReply.Answered<>(here.apply(request)))
                : peers.ask(id, AlarmsGrpc.getTellMethod(), request, times.timeout()).reply();
        return reply.thenApply(ended -> switch (ended) {
            case PeerReply.Answered<AlarmsResponse> answered ->
                new Survey.Answer(answered.response(), "", askedMillis, host.currentTimeMillis());
            case PeerReply.Failed<AlarmsResponse> failed ->
                new Survey.Answer(AlarmsResponse.getDefaultInstance(), failure(id, status, failed), askedMillis, host.currentTimeMillis());
        });
    }

    private static String failure(String id, RaftStatus status, PeerReply.Failed<AlarmsResponse> failed) {
        // The transport knows why a connection failed, where gRPC says only "io exception".
        String why = status.peers().stream()
                .filter(peer -> peer.key().nodeId().equals(id) && !peer.detail().isEmpty())
                .map(RaftStatus.Peer::detail)
                .findFirst()
                .orElseGet(failed::why);
        return switch (failed.status().getCode()) {
            case DEADLINE_EXCEEDED -> "it did not answer in time";
            default -> why.contains("Connection refused") ? "its peer port refuses connections" : "it cannot be reached (" + why + ")";
        };
    }

    private Survey.Answer await(Query query) throws InterruptedException {
        try {
            return query.previous().isEmpty()
                    ? query.answer().get()
                    : host.get(query.answer(), query.startNanos() + times.patience().toNanos() - host.nanoTime());
        } catch (TimeoutException _) {
            return query.previous().orElseThrow();
        } catch (ExecutionException e) {
            throw new IllegalStateException("A peer call completed exceptionally", e);
        }
    }
}
