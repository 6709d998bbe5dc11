package io.canvass.kv.tools.migrate;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Retries;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import org.jspecify.annotations.Nullable;

/** One watch of etcd. It receives only what is asked for, so a slow reader makes etcd wait. Not thread-safe. */
final class EtcdWatch implements AutoCloseable {
    private final EtcdConnection connection;
    private final BlockingClientCall<WatchRequest, WatchResponse> call;
    private boolean broken;

    /** Returns when etcd has created the watch, and fails like any gRPC call. */
    EtcdWatch(EtcdConnection connection, Channel channel, WatchCreateRequest request) {
        this.connection = connection;
        call = WatchGrpc.newBlockingV2Stub(channel).watch();
        try {
            call.write(WatchRequest.newBuilder().setCreateRequest(request).build(),
                    connection.attemptTimeout().toNanos(), TimeUnit.NANOSECONDS);
            read(connection.attemptTimeout());
        } catch (StatusException e) {
            throw e.getStatus().asRuntimeException();
        } catch (TimeoutException _) {
            throw Status.DEADLINE_EXCEEDED.withDescription("it did not start the watch").asRuntimeException();
        } catch (InterruptedException _) {
            throw Retries.interrupted();
        }
    }

    /**
     * The next response; empty if none arrives in time, or if the watch breaks.
     *
     * @throws EtcdConnection.Compacted if etcd no longer has the next events
     * @throws ToolException if a new watch would fail too
     */
    Optional<WatchResponse> next(Duration wait) {
        try {
            return Optional.of(read(wait));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (StatusException e) {
            broken = true;
            RuntimeException failure = connection.failed(e.getStatus());
            if (failure instanceof ToolException known && known.exitStatus() == ExitStatus.UNAVAILABLE) {
                return Optional.empty();
            }
            throw failure;
        } catch (InterruptedException _) {
            throw Retries.interrupted();
        }
    }

    private WatchResponse read(Duration wait) throws InterruptedException, TimeoutException, StatusException {
        @Nullable WatchResponse response = call.read(wait.toNanos(), TimeUnit.NANOSECONDS);
        if (response == null) {
            throw Status.UNAVAILABLE.withDescription("it ended the watch").asException();
        }
        if (response.getCompactRevision() != 0) {
            close();
            throw new EtcdConnection.Compacted();
        }
        if (response.getCanceled()) {
            Status code = response.getCancelReason().contains("permission denied") ? Status.PERMISSION_DENIED : Status.UNAVAILABLE;
            throw code.withDescription("it cancelled the watch: " + response.getCancelReason()).asException();
        }
        return response;
    }

    boolean isBroken() {
        return broken;
    }

    @Override
    public void close() {
        call.cancel("The watch is no longer needed", null);
    }
}
