package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.Threads;
import io.canvass.kv.etcd.auth.Script;
import io.canvass.proto.etcd.Event;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseKeepAliveRequest;
import io.canvass.proto.etcd.LeaseKeepAliveResponse;
import io.canvass.proto.etcd.LockGrpc;
import io.canvass.proto.etcd.LockRequest;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.UnlockRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import io.canvass.proto.etcd.WatchGrpc;
import io.canvass.proto.etcd.WatchRequest;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * An etcd user on one node, with a writer, a watch, leases, a lock and a waiter. It retries what etcd's Go client does:
 * a call after {@code invalid auth token}, and a stream after {@code UNAVAILABLE}. Any other error fails the test.
 */
final class EtcdApplication implements AutoCloseable {
    private static final Duration PATIENCE = LocalNode.START_LIMIT;
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();

    private final EtcdConnection connection;
    private final Script script;
    private final Password password;
    private final ByteString key;
    private final ByteString lockName;
    private final List<Long> leases;
    private final ByteString held;
    private final CompletableFuture<ByteString> waiter;
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong watched = new AtomicLong();
    private final AtomicLong resumed = new AtomicLong();
    private final Threads threads = new Threads();
    private volatile Channel session;
    private volatile boolean writing = true;
    private volatile boolean closed;
    /** Only the watcher's thread uses it. */
    private long watchedRevision;

    private interface Streaming {
        void run(Channel channel) throws StatusException, InterruptedException;
    }

    /** The password of the user {@code web}. Logins wait during a change, because no password is sure to be valid. */
    static final class Password {
        private String text = "old";

        Password(Script root, String adminToken) {
            root.setUp(adminToken, """
                    RoleAdd name: 'web'
                    RoleGrantPermission name: 'web' perm { permType: READWRITE key: 'etcd/' range_end: 'etcd0' }
                    UserAdd name: 'web' password: 'old'
                    UserGrantRole user: 'web' role: 'web'
                    """);
        }

        synchronized void change(Script root, String adminToken, List<EtcdApplication> applications) {
            root.setUp(adminToken, "UserChangePassword name: 'web' password: 'new'");
            text = "new";
            applications.forEach(EtcdApplication::repeatOldPassword);
        }

        private synchronized String logIn(Script script) {
            return script.logIn("web:" + text);
        }
    }

    EtcdApplication(LocalNode node, Password password) {
        this.connection = new EtcdConnection(node, node.access().withToken(""));
        this.script = new Script(connection.channel());
        this.password = password;
        key = ByteString.copyFromUtf8("etcd/" + node.id() + "/key");
        lockName = ByteString.copyFromUtf8("etcd/" + node.id() + "/lock");
        session = logIn();
        leases = List.of(grant(), grant());
        held = lock(leases.getFirst());
        waiter = CompletableFuture.supplyAsync(() -> lock(leases.getLast()), Thread::startVirtualThread);
        await("the waiter").atMost(PATIENCE).until(() -> queueLength() == 2);
        watchedRevision = KVGrpc.newBlockingStub(session)
                .range(RangeRequest.newBuilder().setKey(key).build()).getHeader().getRevision();
        threads.start("etcd-watcher", () -> resuming(this::watch));
        threads.start("etcd-leases", () -> resuming(this::keepAlive));
        threads.start("etcd-writer", () -> {
            while (writing) {
                put();
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        });
    }

    private Channel logIn() {
        Metadata token = new Metadata();
        token.put(TOKEN, password.logIn(script));
        return ClientInterceptors.intercept(connection.channel(), MetadataUtils.newAttachHeadersInterceptor(token));
    }

    private <T> T call(Function<Channel, T> call) {
        try {
            return call.apply(session);
        } catch (StatusRuntimeException e) {
            assertThat(e).hasMessage("UNAUTHENTICATED: etcdserver: invalid auth token");
            session = logIn();
            return call.apply(session);
        }
    }

    private long grant() {
        return LeaseGrpc.newBlockingStub(session).leaseGrant(LeaseGrantRequest.newBuilder().setTTL(30).build()).getID();
    }

    private ByteString lock(long lease) {
        LockRequest request = LockRequest.newBuilder().setName(lockName).setLease(lease).build();
        return call(channel -> LockGrpc.newBlockingStub(channel).lock(request)).getKey();
    }

    private long queueLength() {
        RangeRequest queue = RangeRequest.newBuilder()
                .setKey(lockName).setRangeEnd(lockName.concat(ByteString.copyFromUtf8("0"))).build();
        return call(channel -> KVGrpc.newBlockingStub(channel).range(queue)).getCount();
    }

    private synchronized void put() {
        var _ = call(channel -> KVGrpc.newBlockingStub(channel).put(PutRequest.newBuilder().setKey(key).build()));
        written.incrementAndGet();
    }

    private void resuming(Streaming stream) {
        while (!closed) {
            try {
                stream.run(logIn());
            } catch (StatusException e) {
                assertThat(e.getStatus().getCode()).as("%s", e).isEqualTo(Status.Code.UNAVAILABLE);
                resumed.incrementAndGet();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private void watch(Channel channel) throws StatusException, InterruptedException {
        BlockingClientCall<WatchRequest, WatchResponse> call = WatchGrpc.newBlockingV2Stub(channel).watch();
        call.write(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key).setStartRevision(watchedRevision + 1))
                .build());
        while (!closed) {
            try {
                WatchResponse response = call.read(1, TimeUnit.SECONDS);
                assertThat(response.getCanceled()).as("%s", response).isFalse();
                for (Event event : response.getEventsList()) {
                    assertThat(event.getKv().getVersion()).isEqualTo(watched.incrementAndGet());
                    watchedRevision = event.getKv().getModRevision();
                }
            } catch (TimeoutException _) {
                // Checks again whether the test is over.
            }
        }
    }

    private void keepAlive(Channel channel) throws StatusException, InterruptedException {
        BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call =
                LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive();
        while (!closed) {
            for (long lease : leases) {
                call.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
                assertThat(call.read().getTTL()).as("the TTL of a lease").isPositive();
            }
            LockSupport.parkNanos(4 * PAUSE_NANOS);
        }
    }

    /** Tries to log in as an instance that has not learned the new password, more often than guesses are allowed. */
    private void repeatOldPassword() {
        for (int i = 0; i < 30; i++) {
            assertThat(script.run("web:old UserList")).contains("authentication failed");
        }
    }

    /** Call it after one change of the password. */
    void verify() throws Exception {
        writing = false;
        put();
        await("the watch").atMost(PATIENCE).until(() -> watched.get() == written.get());
        await("the waiter").atMost(PATIENCE).until(() -> waiter.isDone() || queueLength() == 2);
        assertThat(waiter).isNotDone();
        UnlockRequest unlock = UnlockRequest.newBuilder().setKey(held).build();
        var _ = call(channel -> LockGrpc.newBlockingStub(channel).unlock(unlock));
        assertThat(waiter.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isNotEqualTo(held);
        closed = true;
        threads.join();
        threads.assertEndedNormally();
        assertThat(resumed).as("streams that the new password ended").hasValueGreaterThanOrEqualTo(2);
        System.out.println("The application on the " + connection + " made and watched " + written + " writes");
    }

    @Override
    public void close() {
        writing = false;
        closed = true;
        connection.close();
        threads.join();
    }
}
