package io.canvass.kv.etcd.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.maintenance.backup.Backups;
import io.canvass.kv.node.maintenance.backup.EtcdSnapshot;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.service.Admission;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.support.tasks.ClientClock;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.etcd.SnapshotResponse;
import io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** Sends the state to {@code etcdctl snapshot save}, to one client after the other. Thread-safe. */
@Component
final class SnapshotStreams {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStreams.class);
    private static final List<RequiredPermission> BACKUP = List.of(RequiredPermission.of(Right.BACKUP));
    private static final int CHUNK_BYTES = 32 << 10;

    private final Backups backups;
    private final Admission admission;
    private final ReadBarrier reads;
    private final Calls calls;
    private final Headers headers;
    private final ClientClock clock;
    private final Duration stallLimit;
    /** A platform thread, because the work is long. The limit on open calls bounds the queue. */
    private final ThreadPoolExecutor sender = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Thread.ofPlatform().name("kv-snapshot").daemon().factory());

    SnapshotStreams(
            Backups backups, Admission admission, ReadBarrier reads, Calls calls, Headers headers,
            ClientClock clock, KvProperties settings) {
        this.backups = backups;
        this.admission = admission;
        this.reads = reads;
        this.calls = calls;
        this.headers = headers;
        this.clock = clock;
        stallLimit = settings.request().bodyTimeout();
    }

    void send(Calls.Stream<SnapshotResponse> stream) {
        stream.execute(() -> {
            Call call = Admitted.current().orElseThrow().call();
            admission.authorize(call, () -> BACKUP);
            requireCurrentState();
            Transfer transfer = new Transfer(stream, call);
            stream.onReady(transfer.changed::release);
            sender.execute(transfer);
            stream.onEnd(() -> {
                sender.remove(transfer);
                transfer.changed.release();
            });
        });
    }

    private void requireCurrentState() {
        try {
            reads.awaitFreshness(Consistency.LINEARIZABLE);
        } catch (Refusal e) {
            if (e.kind() != Refusal.Kind.NO_QUORUM) {
                throw e;
            }
            throw Status.FAILED_PRECONDITION.withDescription("canvass: No majority has confirmed that this node's state"
                    + " is current, so no snapshot was sent. Retry, or use another node. If the majority is lost, run"
                    + " 'kvctl snapshot save --consistency local' and 'kvctl snapshot to-etcd'.").asRuntimeException();
        }
    }

    private final class Transfer implements Runnable {
        private final Calls.Stream<SnapshotResponse> stream;
        private final Call call;
        private final Semaphore changed = new Semaphore(0);

        Transfer(Calls.Stream<SnapshotResponse> stream, Call call) {
            this.stream = stream;
            this.call = call;
        }

        @Override
        public void run() {
            try {
                backups.writeForEtcd(this::hasEnded, this::write);
                LOG.info("Sent a snapshot for etcd to {}. {}", call.remote(), EtcdSnapshot.LEFT_OUT);
                stream.end(Status.OK);
            } catch (CancellationException | InterruptedException _) {
                stream.end(Status.UNAVAILABLE.withDescription("canvass: The snapshot was aborted, because the node is stopping."));
            } catch (IOException e) {
                LOG.warn("Could not send a snapshot for etcd to {}: {}", call.remote(), e.getMessage());
                stream.end(Status.ABORTED.withDescription("canvass: " + e.getMessage() + "."));
            } catch (RuntimeException | Error e) {
                stream.end(calls.statusOf(e));
            }
        }

        private boolean hasEnded() {
            return stream.endStatus().isPresent();
        }

        private void write(long revision, byte[] part, long remainingBytes) throws IOException, InterruptedException {
            // The right may have been revoked since the call began.
            admission.authorize(call, () -> BACKUP);
            for (int at = 0; at < part.length; at += CHUNK_BYTES) {
                int length = Math.min(CHUNK_BYTES, part.length - at);
                awaitClient();
                stream.send(SnapshotResponse.newBuilder()
                        .setHeader(headers.at(revision))
                        .setRemainingBytes(remainingBytes + part.length - at - length)
                        .setBlob(UnsafeByteOperations.unsafeWrap(part, at, length))
                        .build());
            }
        }

        private void awaitClient() throws IOException, InterruptedException {
            long sinceNanos = clock.nanos();
            while (!stream.isReady() && !hasEnded()) {
                if (changed.tryAcquire(1, TimeUnit.SECONDS)) {
                    sinceNanos = clock.nanos();
                } else if (clock.nanos() - sinceNanos > stallLimit.toNanos()) {
                    throw new IOException("The client read nothing for " + stallLimit.toMillis() + " ms (kv.request.body-timeout)");
                }
            }
        }
    }
}
