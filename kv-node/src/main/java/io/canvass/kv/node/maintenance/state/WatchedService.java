package io.canvass.kv.node.maintenance.state;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.canvass.kv.node.replication.PeerAccess;
import io.canvass.kv.node.replication.PeerReply;
import io.canvass.kv.node.replication.ServiceGate;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.proto.kv.v1.WatchedGrpc;
import io.canvass.proto.kv.v1.WatchedRequest;
import io.canvass.proto.kv.v1.WatchedResponse;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.RaftStatus;
import io.grpc.stub.StreamObserver;

/** Exchanges the {@link WatchedRanges} with the other nodes, because a quiet watcher may resume on any of them. */
final class WatchedService extends WatchedGrpc.WatchedImplBase {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Host host;
    private final WatchedRanges ranges;
    private final ServiceGate<WatchedRanges> gate = new ServiceGate<>();
    /** The position of each peer's last response. Used only by the thread. */
    private final Map<String, Long> positions = new HashMap<>();

    WatchedService(Host host) {
        this.host = host;
        ranges = new WatchedRanges(() -> TimeUnit.NANOSECONDS.toMillis(host.nanoTime()), host.random());
    }

    /** Returns the action that stops the exchange. */
    Runnable start(Supplier<RaftStatus> status, PeerAccess peers, Supplier<List<KeySpan>> own, Consumer<List<KeySpan>> all, Duration interval) {
        gate.open(status.get().clusterId(), ranges);
        GuardedScheduler thread = new GuardedScheduler(host, "kv-watched");
        var _ = thread.scheduleWithFixedDelay(() -> {
            ranges.addOwn(own.get());
            ask(status.get(), peers);
            all.accept(ranges.spans());
        }, 0, interval.toNanos(), TimeUnit.NANOSECONDS);
        return thread::shutdown;
    }

    private void ask(RaftStatus now, PeerAccess peers) {
        positions.keySet().retainAll(now.peers().stream().map(peer -> peer.key().nodeId()).toList());
        for (RaftStatus.Peer peer : now.peers()) {
            String id = peer.key().nodeId();
            WatchedRequest request = WatchedRequest.newBuilder().setClusterId(Uuids.bytes(now.clusterId())).setAfter(positions.getOrDefault(id, 0L)).build();
            if (peer.connected()
                    && peers.ask(id, WatchedGrpc.getTellMethod(), request, TIMEOUT).reply().join()
                            instanceof PeerReply.Answered<WatchedResponse>(WatchedResponse told)) {
                ranges.addTold(told);
                positions.put(id, told.getPosition());
            }
        }
    }

    @Override
    public void tell(WatchedRequest request, StreamObserver<WatchedResponse> responses) {
        // Not on the thread that also carries the heartbeats.
        gate.admit(request.getClusterId(), responses).ifPresent(known -> host.execute(() -> {
            responses.onNext(known.tell(request.getAfter()));
            responses.onCompleted();
        }));
    }
}
