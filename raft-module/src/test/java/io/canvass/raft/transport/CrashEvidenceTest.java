package io.canvass.raft.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.Lane;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.canvass.raft.transport.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;

/** When the transport reports that a peer's process is gone. A test that expects no report waits for several attempts. */
@Tag("gate")
class CrashEvidenceTest {
    private static final int SEVERAL = 8;

    private final AtomicInteger lookups = new AtomicInteger();
    private final HostResolver counting = _ -> {
        lookups.incrementAndGet();
        return List.of(TestNode.LOOPBACK);
    };

    @Test
    void brokenStreamAndRefusedConnectionAreEvidence() {
        try (TestNode one = TestNode.start("n1", counting)) {
            long before = connectAndClose(one, TestNode.start("n2"));
            await().until(() -> !one.gone.isEmpty());
            assertThat(one.gone.getFirst().peer()).isEqualTo(TestNode.key("n2"));
            assertThat(one.gone.getFirst().seenAtNanos()).isBetween(before, System.nanoTime());
        }
    }

    @Test
    void peerThatReturnsTakesTheKnockForNoFault() {
        int port = Ports.next();
        try (TestNode one = TestNode.start("n1", counting)) {
            connectAndClose(one, TestNode.start(TestNode.config("n2", port)));
            await().until(() -> !one.gone.isEmpty() && one.detail("n2").contains("Connection refused"));
            try (TestNode two = TestNode.start(TestNode.config("n2", port))) {
                one.awaitConnectedTo(two);
                assertThat(RefusalReason.values()).allMatch(reason -> two.refusals(reason) == 0);
            }
        }
    }

    @Test
    void refusalIsRecognizedWithTls() {
        TestAuthority authority = new TestAuthority("ours");
        try (TestNode one = TestNode.start("n1", tls(authority, "n1"), counting)) {
            connectAndClose(one, TestNode.start("n2", tls(authority, "n2")));
            await().until(() -> !one.gone.isEmpty());
        }
    }

    @Test
    void peerThatWasNeverConnectedIsNotGone() {
        try (TestNode one = TestNode.start("n1", counting)) {
            one.dial(new Member(TestNode.key("n2"), "n2:" + Ports.next()));
            assertNoEvidence(one);
        }
    }

    @Test
    void failedLookupIsNoEvidence() {
        AtomicBoolean known = new AtomicBoolean(true);
        HostResolver forgetting = name -> {
            lookups.incrementAndGet();
            if (!known.get()) {
                throw new UnknownHostException(name);
            }
            return List.of(TestNode.LOOPBACK);
        };
        try (TestNode one = TestNode.start("n1", forgetting)) {
            try (TestNode two = TestNode.start("n2")) {
                connect(one, two);
                known.set(false);
            }
            assertNoEvidence(one);
        }
    }

    @Test
    void resetAtOneAddressOutweighsARefusalAtAnother() throws IOException {
        InetAddress second = InetAddress.ofLiteral("::1");
        AtomicBoolean both = new AtomicBoolean();
        HostResolver growing = _ -> {
            lookups.incrementAndGet();
            return both.get() ? List.of(TestNode.LOOPBACK, second) : List.of(TestNode.LOOPBACK);
        };
        try (TestNode one = TestNode.start("n1", growing)) {
            try (ServerSocket resetting = new ServerSocket()) {
                try (TestNode two = TestNode.start(TestNode.config("n2", Ports.next()))) {
                    connect(one, two);
                    resetting.bind(new InetSocketAddress(second, two.port()));
                    Thread.ofPlatform().daemon().start(() -> resetAll(resetting));
                    both.set(true);
                }
                assertNoEvidence(one);
            }
            await().until(() -> !one.gone.isEmpty());
        }
    }

    @Test
    void refusalIsNoEvidenceWhileThePeersOwnStreamIsOpen() throws IOException {
        try (TestNode one = TestNode.start("n1", counting)) {
            try (TestNode two = TestNode.start("n2")) {
                two.dial(one.member());
                two.awaitConnectedTo(one);
                try (SilentProxy proxy = new SilentProxy(two.port())) {
                    one.dial(new Member(two.key, "n2:" + proxy.port()));
                    one.awaitConnectedTo(two);
                }
                await().until(() -> one.lost.contains(new TestNode.Lost(two.key, Lane.CONTROL)));
                assertNoEvidence(one);
            }
            await().until(() -> !one.gone.isEmpty());
        }
    }

    @Test
    void greetingFromALaterStartIsEvidenceOnce() {
        try (TestNode one = TestNode.start("n1", 1)) {
            for (int start = 1; start <= 2; start++) {
                try (TestNode two = TestNode.start("n2", start)) {
                    two.dial(one.member());
                    two.awaitConnectedTo(one);
                    assertThat(one.gone).hasSize(start - 1);
                }
            }
        }
    }

    @Test
    void nothingIsReportedWithoutCrashDetection() {
        try (TestNode one = TestNode.startWithoutCrashDetection("n1", counting)) {
            connectAndClose(one, TestNode.start("n2"));
            assertNoEvidence(one);
        }
    }

    @Test
    void evidenceIsAsOldAsItsOldestRefusalAndNeedsEveryCurrentAddress() {
        RefusedDials<String> dials = new RefusedDials<>();
        dials.broke();
        assertThat(dials.refused("a", List.of("a", "b"), 1)).isEmpty();
        assertThat(dials.refused("b", List.of("a", "b"), 2)).hasValue(1);
        assertThat(dials.refused("a", List.of("a", "b"), 3)).hasValue(2);
        assertThat(dials.refused("a", List.of("a", "c"), 4)).isEmpty();
        dials.failed();
        assertThat(dials.refused("c", List.of("a", "c"), 5)).isEmpty();
        dials.broke();
        assertThat(dials.refused("a", List.of("a", "c"), 6)).isEmpty();
    }

    private static void connect(TestNode one, TestNode two) {
        one.dial(new Member(two.key, "n2:" + two.port()));
        one.awaitConnectedTo(two);
    }

    /** Returns the time just before the close. */
    private static long connectAndClose(TestNode one, TestNode two) {
        try (two) {
            connect(one, two);
            return System.nanoTime();
        }
    }

    private void assertNoEvidence(TestNode node) {
        int before = lookups.get();
        await().until(() -> lookups.get() >= before + SEVERAL);
        assertThat(node.gone).isEmpty();
    }

    private static void resetAll(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                socket.setSoLinger(true, 0);
            } catch (IOException e) {
                return;
            }
        }
    }

    private static PeerSecurity tls(TestAuthority authority, String id) {
        PeerIdentity identity = new PeerIdentity(List.of(PeerIdentity.DEFAULT_FORM));
        return new PeerTls(PeerTls.Mode.REQUIRE, identity, TestAuthority.material(authority.issue(id), authority));
    }
}
