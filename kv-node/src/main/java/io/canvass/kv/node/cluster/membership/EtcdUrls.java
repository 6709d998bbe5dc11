package io.canvass.kv.node.cluster.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.canvass.kv.node.config.MemberSyntax;
import io.canvass.kv.node.replication.PeerAccess;
import io.canvass.kv.node.replication.PeerReply;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.proto.kv.v1.EtcdUrlsGrpc;
import io.canvass.proto.kv.v1.EtcdUrlsRequest;
import io.canvass.proto.kv.v1.EtcdUrlsResponse;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.RaftStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows where each member serves the etcd API. A URL changes only when its node restarts, so this node asks each peer once
 * per connection. It keeps the answers on disk for the time when a member is down, and takes the URL of a member that it has
 * never met from the other peers. The URLs are not in the log. Thread-safe.
 */
public final class EtcdUrls implements AutoCloseable {
    /** The URL of a member that does not serve the etcd API. */
    static final String NONE = "";

    private static final int MAX_URL = 2048;
    private static final long TICK_MILLIS = 1000;
    private static final Logger LOG = LoggerFactory.getLogger(EtcdUrls.class);

    private final Supplier<RaftStatus> status;
    private final PeerAccess peers;
    private final MembershipNotes notes;
    private final EtcdUrlService service;
    private final Timing timing;
    private final GuardedScheduler thread;
    private final Map<String, String> urls = new ConcurrentHashMap<>();
    /** The latest query of each peer. Guarded by this. */
    private final Map<String, Query> queries = new HashMap<>();
    /** The URLs that are saved on disk. After the start, only {@link #tick} uses this field. */
    private Map<String, String> saved = Map.of();
    private boolean saveFailed;

    /** @param timeout how long to wait for a peer */
    record Timing(LongSupplier nanoTime, Duration timeout) {}

    private record Query(long sentNanos, CompletableFuture<Boolean> answered) {
        boolean hasFailed() {
            return answered.isDone() && !answered.join();
        }
    }

    EtcdUrls(Host host, Supplier<RaftStatus> status, PeerAccess peers, MembershipNotes notes, EtcdUrlService service, Timing timing) {
        this.thread = new GuardedScheduler(host, "kv-etcd-urls");
        this.status = status;
        this.peers = peers;
        this.notes = notes;
        this.service = service;
        this.timing = timing;
    }

    /** Tells peers that this node does not serve the etcd API. Call either this or {@link #advertise}, once. */
    void advertiseNone() {
        RaftStatus now = status.get();
        service.attach(now.clusterId(), () -> Map.of(now.self().nodeId(), NONE));
    }

    /** Gives peers this node's URL, and begins to collect theirs. */
    public void advertise(String url) {
        begin(url);
        var _ = thread.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    void begin(String url) {
        RaftStatus now = status.get();
        saved = notes.etcdUrls();
        saved.forEach((member, noted) -> {
            if (isValid(noted)) {
                urls.putIfAbsent(member, noted);
            }
        });
        urls.put(now.self().nodeId(), url);
        service.attach(now.clusterId(), () -> Map.copyOf(urls));
    }

    /**
     * The URLs by node ID, without members that have none or whose URL is not known. Waits briefly for the peers that have
     * just connected.
     */
    public Map<String, String> current() {
        refresh().join();
        return urls.entrySet().stream()
                .filter(entry -> !entry.getValue().equals(NONE))
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    void tick() {
        refresh().join();
        Map<String, String> known = Map.copyOf(urls);
        try {
            if (!known.equals(saved) && !thread.isShutdown()) {
                notes.etcdUrls(known);
                saved = known;
            }
            saveFailed = false;
        } catch (IOException e) {
            if (!saveFailed) {
                LOG.warn("Could not record the members' etcd URLs on disk; will retry: {}", e.toString());
            }
            saveFailed = true;
        }
    }

    /** Completes when every connected peer has answered or failed to. */
    private synchronized CompletableFuture<Void> refresh() {
        RaftStatus now = status.get();
        Set<String> members = now.configuration().members().stream().map(member -> member.key().nodeId()).collect(Collectors.toSet());
        urls.keySet().removeIf(id -> !members.contains(id) && !id.equals(now.self().nodeId()));
        queries.keySet().retainAll(members);
        return CompletableFuture.allOf(now.peers().stream()
                .filter(peer -> peer.connected() && members.contains(peer.key().nodeId()))
                .map(peer -> refresh(peer, now, members))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Boolean> refresh(RaftStatus.Peer peer, RaftStatus now, Set<String> members) {
        String id = peer.key().nodeId();
        long nowNanos = timing.nanoTime().getAsLong();
        Query last = queries.get(id);
        if (last != null && !last.hasFailed() && TimeUnit.NANOSECONDS.toMillis(nowNanos - last.sentNanos()) <= peer.stableMillis()) {
            return last.answered();
        }
        EtcdUrlsRequest request = EtcdUrlsRequest.newBuilder().setClusterId(Uuids.bytes(now.clusterId())).build();
        CompletableFuture<Boolean> answered = peers.ask(id, EtcdUrlsGrpc.getTellMethod(), request, timing.timeout())
                .reply()
                .thenApply(reply -> reply instanceof PeerReply.Answered<EtcdUrlsResponse>(EtcdUrlsResponse told)
                        && learn(id, told, members));
        queries.put(id, new Query(nowNanos, answered));
        return answered;
    }

    /**
     * Returns whether the peer reported its own URL. Its URLs of other members may be outdated, so they only fill gaps.
     */
    private boolean learn(String peer, EtcdUrlsResponse told, Set<String> members) {
        told.getUrlsMap().forEach((member, url) -> {
            if (member.equals(peer)) {
                urls.put(member, isValid(url) ? url : NONE);
            } else if (members.contains(member) && isValid(url)) {
                urls.putIfAbsent(member, url);
            }
        });
        return told.containsUrls(peer);
    }

    private static boolean isValid(String url) {
        return url.equals(NONE) || (url.length() <= MAX_URL && MemberSyntax.baseUrl(url).filter(url::equals).isPresent());
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
