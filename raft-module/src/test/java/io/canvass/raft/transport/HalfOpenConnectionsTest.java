package io.canvass.raft.transport;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.canvass.raft.core.Configuration.Member;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.canvass.raft.transport.SlowNameServerTest.ECHO;
import static io.canvass.raft.transport.SlowNameServerTest.FRAME;
import static io.canvass.raft.transport.SlowNameServerTest.echo;
import static io.canvass.raft.transport.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;

/** The channel for additional services gets a connection that opens, and on which nothing ever arrives. */
@Tag("full")
class HalfOpenConnectionsTest {
    @AutoClose
    private static final ExecutorService THREADS = Executors.newCachedThreadPool();

    private static Future<?> withoutAFirstFrame;
    private static Future<?> afterAFailedAttempt;
    private static Future<?> withoutATlsHandshake;

    /** The cases run at once, because gRPC closes a replaced connection only after five seconds. */
    @BeforeAll
    static void startAll() {
        withoutAFirstFrame = start(SilentProxy::swallowNext, PeerSecurity.plain(), PeerSecurity.plain());
        Consumer<SilentProxy> faults = proxy -> {
            proxy.closeNext();
            proxy.swallowNext();
        };
        afterAFailedAttempt = start(faults, PeerSecurity.plain(), PeerSecurity.plain());
        TestAuthority authority = new TestAuthority("ours");
        withoutATlsHandshake =
                start(SilentProxy::swallowNext, HostNamesTest.tls(authority, "n1"), HostNamesTest.tls(authority, "n2"));
    }

    @Test
    void aConnectionWithoutAFirstFrameIsReplacedAndClosed() throws Exception {
        withoutAFirstFrame.get();
    }

    @Test
    void soIsOneThatFollowsAFailedAttempt() throws Exception {
        afterAFailedAttempt.get();
    }

    @Test
    void soIsOneWithoutATlsHandshake() throws Exception {
        withoutATlsHandshake.get();
    }

    private static Future<?> start(Consumer<SilentProxy> faults, PeerSecurity first, PeerSecurity second) {
        return THREADS.submit(() -> {
            callAfter(faults, first, second);
            return true;
        });
    }

    private static void callAfter(Consumer<SilentProxy> faults, PeerSecurity first, PeerSecurity second)
            throws IOException {
        try (TestNode two = TestNode.start("n2", second, echo(new AtomicBoolean()));
                SilentProxy proxy = new SilentProxy(two.port());
                TestNode one = TestNode.start("n1", first, _ -> List.of(TestNode.LOOPBACK))) {
            two.dial(one.member());
            one.dial(new Member(two.key, TestNode.HOST + ":" + proxy.port()));
            one.awaitConnectedTo(two);
            faults.accept(proxy);

            CallOptions patient = CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(30, TimeUnit.SECONDS);
            assertThat(ClientCalls.blockingUnaryCall(one.transport.channelTo("n2"), ECHO, patient, FRAME))
                    .isEqualTo(FRAME);
            await().until(() -> proxy.abandoned() == 1);
        }
    }
}
