package io.canvass.raft.transport;

import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.raft.core.Lane;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static io.canvass.raft.transport.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;

class RequiredVersionTest {
    private static final int OLD = TransportConfig.PROTOCOL_VERSION;
    private static final String WHY = "n2 supports protocol versions up to " + OLD
            + ", but the cluster has agreed on version " + (OLD + 1) + ". Upgrade n2";

    private final AtomicInteger required = new AtomicInteger(OLD);
    private final AtomicInteger appended = new AtomicInteger(OLD);
    private final TestNode strict =
            TestNode.startRequiring("n1", () -> Math.max(appended.get(), required.get()), required::get);
    private final TestNode old = TestNode.start("n2");

    @AfterEach
    void close() {
        strict.close();
        old.close();
    }

    @Test
    void anOlderPeerIsRefusedInBothDirectionsAndBothEndsKnowWhy() {
        required.incrementAndGet();
        strict.dial(old.member());
        old.dial(strict.member());

        awaitRefusals();
        assertThat(strict.transport.peers().values()).anyMatch(peer -> peer.seen().orElseThrow().maxVersion() == OLD);
        assertThat(strict.refusals(RefusalReason.UNSUPPORTED_VERSION)).isPositive();
    }

    @Test
    void byDefaultOnlyAPeerBelowTheLibrarysVersionIsRefused() {
        try (TestNode library = TestNode.start("n3");
                FakePeer older = new FakePeer("n4", ack -> ack.toBuilder()
                        .setHelloAck(ack.getHelloAck().toBuilder().setMaxVersion(12))
                        .build());
                FakePeer released = new FakePeer("n5", ack -> ack.toBuilder()
                        .setHelloAck(ack.getHelloAck().toBuilder().setMaxVersion(13))
                        .build())) {
            library.dial(older.member(), released.member());
            await().until(() -> library.isConnectedTo("n5"));
            await().until(() -> library.detail("n4").contains("stop all nodes, and start all on the new release"));
            assertThat(library.isConnectedTo("n4")).isFalse();
        }
    }

    @Test
    void openStreamsCarryNoRequestOnceTheVersionHasRisen() {
        strict.dial(old.member());
        old.dial(strict.member());
        strict.awaitConnectedTo(old);
        old.awaitConnectedTo(strict);

        required.incrementAndGet();
        strict.transport.send(old.key, Lane.CONTROL, 1, Messages.heartbeat(old.key));
        old.transport.send(strict.key, Lane.CONTROL, 1, Messages.heartbeat(strict.key));

        awaitRefusals();
        assertThat(old.received).isEmpty();
        assertThat(strict.received).isEmpty();
    }

    @Test
    void anOlderPeerIsHeardWhileItIsOnlyTooOldToSendTo() {
        appended.incrementAndGet();
        strict.dial(old.member());
        old.dial(strict.member());
        old.awaitConnectedTo(strict);
        old.transport.send(strict.key, Lane.CONTROL, 1, Messages.heartbeat(strict.key));

        await().untilAsserted(() -> {
            assertThat(strict.received).isNotEmpty();
            assertThat(strict.transport.peers().values()).anyMatch(peer -> peer.detail().contains(WHY));
        });
        assertThat(strict.isConnectedTo("n2")).isFalse();
    }

    private void awaitRefusals() {
        await().untilAsserted(() -> {
            assertThat(strict.transport.peers().values()).anyMatch(peer -> peer.detail().contains(WHY));
            assertThat(old.transport.peers().values()).anyMatch(peer -> peer.detail().contains(WHY));
        });
        assertThat(strict.isConnectedTo("n2")).isFalse();
        assertThat(old.isConnectedTo("n1")).isFalse();
    }
}
