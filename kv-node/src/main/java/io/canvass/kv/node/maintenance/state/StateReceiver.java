package io.canvass.kv.node.maintenance.state;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.kv.store.StateSpace;
import io.canvass.kv.store.model.DiskReserve;
import io.canvass.proto.kv.v1.CheckGrpc;
import io.canvass.proto.kv.v1.FetchBase;
import io.canvass.proto.kv.v1.FetchPart;
import io.canvass.proto.kv.v1.FetchRequest;
import io.canvass.proto.kv.v1.LookRequest;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.runtime.StateFiles;
import io.canvass.raft.storage.StoreInspection;
import io.canvass.raft.transport.GrowingLimit;
import io.canvass.raft.transport.NodeChannels;
import io.canvass.raft.transport.PeerSecurity;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Fetches a copy of the state from a peer's {@link StateSender}. Not thread-safe. */
final class StateReceiver {
    /** The first timeout for a quick initial query, which skips unresponsive peers. */
    private static final Duration ANSWER = Duration.ofSeconds(5);
    /** A transfer is abandoned if the peer is silent for this long plus the timeout of that query. */
    private static final Duration SILENCE = Duration.ofSeconds(10);

    private static final Duration TRANSFER = Duration.ofMinutes(30);

    private final ByteString clusterId;
    private final long leastIndex;
    private final int maxMessageBytes;
    private final long minFreeBytes;
    private final StateHealing.Trace trace;
    private final PeerSecurity security;
    private final GrowingLimit answerLimit;

    StateReceiver(
            StoreInspection log, int maxMessageBytes, long minFreeBytes, StateHealing.Trace trace,
            PeerSecurity security, LongSupplier nanoTime) {
        this.minFreeBytes = minFreeBytes;
        this.answerLimit = new GrowingLimit(ANSWER, nanoTime);
        this.security = security;
        this.clusterId = Uuids.bytes(log.identity().clusterId());
        this.leastIndex = log.begin().index();
        this.maxMessageBytes = maxMessageBytes;
        this.trace = trace;
    }

    /**
     * @param nodeId the peer
     * @param address its {@code host:port}
     * @param copy the directory to create; must not exist
     * @return the log position and configuration of the copy, which is then durable
     * @throws IOException if the copy is corrupt or too old, or cannot be written
     * @throws StatusRuntimeException if the peer does not respond or refuses
     * @throws IllegalArgumentException if the address is malformed or the copy's base cannot be decoded
     */
    LogBase receive(String nodeId, String address, Path copy) throws IOException {
        long answerNanos = answerLimit.nanos();
        ManagedChannel channel = NodeChannels.direct(address, security.towards(nodeId), ANSWER)
                .maxInboundMessageSize(maxMessageBytes)
                .keepAliveTime(SILENCE.toSeconds(), TimeUnit.SECONDS)
                .keepAliveTimeout(answerNanos, TimeUnit.NANOSECONDS)
                .build();
        try {
            CheckGrpc.CheckBlockingStub peer = CheckGrpc.newBlockingStub(channel);
            peer.withDeadlineAfter(answerNanos, TimeUnit.NANOSECONDS)
                    .look(LookRequest.newBuilder().setClusterId(clusterId).setIndex(leastIndex).build());
            return received(
                    peer.withDeadlineAfter(TRANSFER.toMinutes(), TimeUnit.MINUTES)
                            .fetch(FetchRequest.newBuilder()
                                    .setClusterId(clusterId)
                                    .setLeastIndex(leastIndex)
                                    .build()),
                    copy);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
                answerLimit.ranOut(answerNanos);
            }
            security.failed(e);
            throw e;
        } finally {
            channel.shutdownNow();
        }
    }

    private LogBase received(Iterator<FetchPart> parts, Path copy) throws IOException {
        Optional<LogBase> base = Optional.empty();
        LongPredicate fits = admitParts(Objects.requireNonNull(copy.getParent()));
        try (StateFiles.Receiver files = new StateFiles.Receiver(copy)) {
            while (parts.hasNext()) {
                FetchPart part = parts.next();
                if (part.hasBase()) {
                    base = Optional.of(base(part.getBase()));
                } else if (!fits.test(part.getData().size())) {
                    throw new IOException("this node's disk has no space for the copy besides its reserve. Delete"
                            + " state.damaged-* in the data directory, or grow the disk");
                } else {
                    files.take(Bytes.wrap(part.getData().toByteArray()));
                }
                trace.reached(StateHealing.Trace.Step.PART_RECEIVED);
            }
            if (base.isEmpty() || !files.isComplete()) {
                throw new IOException("its copy of the state is incomplete");
            }
        }
        long index = base.get().position().index();
        if (index < leastIndex) {
            throw new IOException("its copy ends at index " + index + ", but this node's log begins after index " + leastIndex);
        }
        return base.get();
    }

    private LongPredicate admitParts(Path folder) {
        long reserveBytes = FreeSpace.reserve(minFreeBytes, folder.toFile().getTotalSpace());
        StateSpace space = StateSpace.of(folder);
        space.keepFree(() -> new DiskReserve(reserveBytes, Long.MAX_VALUE));
        return space.admitParts();
    }

    private static LogBase base(FetchBase base) {
        return new LogBase(
                new LogPosition(base.getEpoch(), base.getIndex()),
                Configuration.decode(Bytes.wrap(base.getConfiguration().toByteArray())));
    }
}
