package io.canvass.raft.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.Lane;
import io.canvass.raft.system.ListeningClock;
import io.grpc.CallOptions;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static io.canvass.raft.transport.SlowNameServerTest.ECHO;
import static io.canvass.raft.transport.SlowNameServerTest.FRAME;
import static io.canvass.raft.transport.SlowNameServerTest.echo;
import static io.canvass.raft.transport.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Time limits when this node or its peer is slow. Each delay is a lower bound, so a slow machine changes no result. */
@Timeout(120)
@Tag("full")
class SlowNodesTest {
    private static final Duration SHORT = TransportConfig.MIN_CONNECT_TIMEOUT;
    private static final Duration LONG = TransportConfig.MAX_CONNECT_TIMEOUT;
    private static final Duration DELAY = SHORT.multipliedBy(4);

    private final TestAuthority authority = new TestAuthority("ours");
    private final List<PeerTls> ends = new ArrayList<>();

    private TestNode secured(String id, Duration connectTimeout) {
        PeerTls tls = (PeerTls) HostNamesTest.tls(authority, id);
        ends.add(tls);
        return TestNode.start(TestNode.config(id, connectTimeout, LONG), tls, echo(new AtomicBoolean()));
    }

    private void connectAndCallSlowly(Duration dialling, Duration accepting) throws IOException {
        try (TestNode two = secured("n2", accepting);
                SilentProxy proxy = new SilentProxy(two.port());
                TestNode one = secured("n1", dialling)) {
            proxy.delay(DELAY);
            two.dial(one.member());
            one.dial(new Member(two.key, TestNode.HOST + ":" + proxy.port()));
            one.awaitConnectedTo(two);
            await().ignoreExceptions().until(() -> FRAME.equals(
                    ClientCalls.blockingUnaryCall(one.transport.channelTo("n2"), ECHO, CallOptions.DEFAULT.withWaitForReady(), FRAME)));
            assertThat(ends).as("a timeout is no reason for slower TLS").allMatch(tls -> tls.isNative() == OpenSsl.isAvailable());
        }
    }

    @Test
    void lanesAndCallsReachAPeerThatIsTooSlowForTheFirstAttempt() throws IOException {
        connectAndCallSlowly(SHORT, LONG);
    }

    @Test
    void aCallerThatIsTooSlowForTheFirstAttemptIsAccepted() throws IOException {
        connectAndCallSlowly(LONG, SHORT);
    }

    @Test
    @Tag("long")
    void aPeerThatAnswersPingsSlowlyKeepsItsLaterConnections() throws IOException {
        Duration ping = Duration.ofSeconds(1);
        // This peer sends no pings of its own, which would count as answers.
        try (FakePeer two = FakePeer.sound("n2");
                SilentProxy proxy = new SilentProxy(PeerAddress.parse(two.member().address()).port());
                TestNode one = TestNode.start(TestNode.config("n1", LONG, ping))) {
            proxy.delay(ping.plus(DELAY));
            one.dial(new Member(two.member().key(), TestNode.HOST + ":" + proxy.port()));
            await().during(TransportConfig.MIN_KEEP_ALIVE_INTERVAL.plusSeconds(5)).until(() -> one.isConnectedTo("n2"));
        }
    }

    @Test
    void noAttemptRunsOutWhileThisNodeCannotListen() throws Exception {
        Duration limit = Duration.ofNanos(2 * ListeningClock.PERIOD_NANOS);
        AtomicInteger attempts = new AtomicInteger();
        try (TestNode two = TestNode.start("n2");
                TestNode one = TestNode.start(TestNode.config("n1", limit, LONG), _ -> {
                    attempts.incrementAndGet();
                    return List.of(TestNode.LOOPBACK);
                })) {
            one.transport.loop().orElseThrow().submit(() -> {
                long before = one.transport.listeningNanos(System.nanoTime());
                one.dial(new Member(two.key, "n2.example:" + two.port()));
                Thread.sleep(limit.multipliedBy(5));
                assertThat(attempts).as("one for each lane").hasValueLessThanOrEqualTo(2);
                assertThat(one.detail("n2")).doesNotContain("No answer");
                assertThat(one.transport.listeningNanos(System.nanoTime()) - before).isLessThan(limit.toNanos());
                return true;
            }).get();
            one.awaitConnectedTo(two);
        }
    }

    /** A busy dial loop can get to the time limit before it learns of the peer's answer. */
    @Test
    void aLateTimeLimitDoesNotEndAStreamThatIsUp() {
        TransportConfig config = TestNode.config("n1", LONG, LONG);
        EventLoops loops = new EventLoops("test");
        DialLoop loop = new DialLoop("test-dial");
        AsyncResolver resolver = new AsyncResolver(HostResolver.SYSTEM, "test-dns");
        StreamTable<PeerStream> table =
                new StreamTable<>(config.clusterId(), config.self(), new Incarnation(0, 1), config.protocolVersion(), new Random(1));
        try (TestNode two = TestNode.start("n2")) {
            PeerContext context = new PeerContext(
                    config, table, new Handshake(config, table, () -> 0, () -> 0, false), two, new Refusals(),
                    new EnumCounters<>(DropReason.class), new DuplicateReplicas(), loop, loops, resolver,
                    new PeerChannels(config, loops, PeerSecurity.plain()), new AtomicLong());
            PeerLink link = new PeerLink(context, two.key, PeerAddress.parse(two.member().address()));
            link.open();
            await().until(link::isControlUp);
            DialledStream stream = (DialledStream) table.dialled(two.key, Lane.CONTROL).orElseThrow();

            assertThat(stream.expire("No answer")).isFalse();
            assertThat(stream.isReady()).isTrue();
            link.close("The test has ended");
        } finally {
            loop.close(resolver::close, LONG.toNanos());
            loops.close(LONG.toNanos());
        }
    }
}
