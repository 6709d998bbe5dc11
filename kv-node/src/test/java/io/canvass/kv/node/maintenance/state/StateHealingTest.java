package io.canvass.kv.node.maintenance.state;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.model.StoreState;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.storage.StorageException;
import io.canvass.raft.transport.PeerSecurity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Healing fetches the state from a peer. It survives a crash at any step, and keeps the node's vote and log. */
@Timeout(120)
@Tag("full")
class StateHealingTest {
    private static final long BEGIN = 20;
    private static final int IN_THE_MIDDLE = 4;
    private static final Configuration MEMBERS = Configuration.ofVoters(
            List.of(NodeOnDisk.member("kv-1", "127.0.0.1:1"), NodeOnDisk.member("kv-2", "127.0.0.1:2")));

    @TempDir
    private Path folder;

    private final List<FakePeer> peers = new ArrayList<>();
    private final Map<Copy, StoreState> expected = new EnumMap<>(Copy.class);

    /** The position of the peer's copy relative to this node's log. */
    enum Copy {
        AT_ITS_BEGINNING(BEGIN, NodeOnDisk.EPOCH, NodeOnDisk.LAST),
        WITHIN(30, NodeOnDisk.EPOCH, NodeOnDisk.LAST),
        AT_ITS_END(NodeOnDisk.LAST, NodeOnDisk.EPOCH, NodeOnDisk.LAST),
        BEYOND(60, NodeOnDisk.EPOCH, 60),
        /** This node's entries after the copy's index were never committed. */
        OF_ANOTHER_HISTORY(35, 5, 35);

        private final long index;
        private final long epoch;
        private final long lastIndex;

        Copy(long index, long epoch, long lastIndex) {
            this.index = index;
            this.epoch = epoch;
            this.lastIndex = lastIndex;
        }

        private boolean isNoted() {
            return index > BEGIN;
        }

        /** A copy from a later epoch advances the epoch and clears the vote. */
        private HardState promised() {
            return epoch > NodeOnDisk.PROMISED.epoch()
                    ? new HardState(epoch, ReplicaKey.NONE, ReplicaKey.NONE)
                    : NodeOnDisk.PROMISED;
        }
    }

    @AfterEach
    void closePeers() {
        peers.forEach(FakePeer::close);
    }

    @Test
    void healingRunsOnlyOnRequest() {
        NodeOnDisk node = new NodeOnDisk(folder.resolve("data")).make(BEGIN);
        List<String> before = node.names();
        healing(node, Map.of(), StateHealing.Trace.NONE).runIfAsked();
        assertThat(node.names()).isEqualTo(before);
        assertThat(node.start().state()).isEqualTo(stateAt(Copy.AT_ITS_END));
    }

    @ParameterizedTest
    @EnumSource
    void theNextStartRecoversFromACrashAtAnyStep(Copy copy) {
        FakePeer peer = peer(copy);
        NodeOnDisk node = setAside(BEGIN, MEMBERS);
        List<StateHealing.Trace.Step> steps = new ArrayList<>();
        List<NodeOnDisk> images = new ArrayList<>();
        images.add(node.image(folder.resolve("image-0")));
        int[] parts = new int[1];
        healing(node, peer.asConfigured(), step -> {
            // Crash in the middle of the transfer, when only some files have arrived.
            if (step == StateHealing.Trace.Step.PART_RECEIVED && ++parts[0] != IN_THE_MIDDLE) {
                return;
            }
            steps.add(step);
            images.add(node.image(folder.resolve("image-" + steps.size())));
        }).runIfAsked();
        assertThat(steps).containsExactly(StateHealing.Trace.Step.values());
        assertThat(parts[0]).isGreaterThan(IN_THE_MIDDLE);
        assertHealed(copy, node);

        for (int i = 0; i < images.size(); i++) {
            NodeOnDisk image = images.get(i);
            StateHealing.Trace.Step last = i == 0 ? StateHealing.Trace.Step.DISCARDED : steps.get(i - 1);
            int fetched = peer.fetched();
            healing(image, peer.asConfigured(), StateHealing.Trace.NONE).runIfAsked();
            boolean done = last.compareTo(copy.isNoted() ? StateHealing.Trace.Step.NOTED : StateHealing.Trace.Step.SWITCHED) >= 0;
            assertThat(peer.fetched() - fetched).as("copies requested after %s", last).isEqualTo(done ? 0 : 1);
            assertHealed(copy, image);
        }
    }

    /** A second crash, while startup cleans up after the first. */
    @Test
    void aCrashWhileDiscardingLeavesNoPartialState() {
        FakePeer peer = peer(Copy.WITHIN);
        NodeOnDisk node = setAside(BEGIN, MEMBERS);
        List<NodeOnDisk> images = new ArrayList<>();
        assertThatThrownBy(() -> healing(node, peer.asConfigured(), crashAt(StateHealing.Trace.Step.SWITCHED)).runIfAsked())
                .hasMessage("crash");
        healing(node, peer.asConfigured(), step -> {
            if (step == StateHealing.Trace.Step.DISCARDED) {
                images.add(node.image(folder.resolve("image")));
            }
        }).runIfAsked();
        NodeOnDisk image = images.getFirst();
        assertThat(image.names()).contains("state.discarded").doesNotContain("state");
        healing(image, peer.asConfigured(), StateHealing.Trace.NONE).runIfAsked();
        assertThat(image.names()).doesNotContain("state.discarded");
        assertHealed(Copy.WITHIN, image);
    }

    @Test
    void addressesInTheLogAreTriedBeforeTheSettings() throws InterruptedException {
        FakePeer joined = peer(Copy.WITHIN);
        FakePeer listed = peer(Copy.WITHIN);
        Configuration known = Configuration.ofVoters(List.of(
                NodeOnDisk.member("kv-2", "127.0.0.1:2"), NodeOnDisk.member("kv-9", joined.address())));
        NodeOnDisk node = setAside(BEGIN, known);
        NodeOnDisk again = node.image(folder.resolve("again"));
        healing(node, listed.asConfigured(), StateHealing.Trace.NONE).runIfAsked();
        assertHealed(Copy.WITHIN, node);
        assertThat(joined.fetched()).isEqualTo(1);
        assertThat(listed.fetched()).isZero();

        joined.kill();
        healing(again, listed.asConfigured(), StateHealing.Trace.NONE).runIfAsked();
        assertHealed(Copy.WITHIN, again);
        assertThat(listed.fetched()).isEqualTo(1);
    }

    /** The node has no state to send, and another node may now have its address. */
    @Test
    void aNodeDoesNotAskItself() {
        FakePeer itself = peer(Copy.WITHIN);
        NodeOnDisk node = setAside(
                BEGIN, Configuration.ofVoters(List.of(NodeOnDisk.member("kv-2", itself.address()))));
        assertThatThrownBy(() -> healing(node, Map.of("kv-2", itself.address()), StateHealing.Trace.NONE).runIfAsked())
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll("there are no peers", "restore a backup");
        assertThat(itself.fetched()).isZero();
    }

    @Test
    void nothingChangesUntilAPeerHasARecentEnoughCopy() throws IOException {
        FakePeer behind = peer(BEGIN - 1, NodeOnDisk.EPOCH);
        NodeOnDisk node = setAside(BEGIN, MEMBERS);
        assertThatThrownBy(() -> healing(node, behind.asConfigured(), StateHealing.Trace.NONE).runIfAsked())
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll(
                        "kv-1 at 127.0.0.1:1: ", "Connection refused", "kv-1 at " + behind.address(),
                        "only up to index 19, but the request needs index 20",
                        "Nothing was changed", "Start this node when its peers are running");
        assertThat(node.names()).contains("HEAL").doesNotContain("state");
        assertThatThrownBy(node::start).hasMessageContaining("kvctl heal --data-dir " + node.data() + " ");

        healing(node, peer(Copy.WITHIN).asConfigured(), StateHealing.Trace.NONE).runIfAsked();
        assertHealed(Copy.WITHIN, node);
    }

    /** A copy that ends before the start of the log would leave a gap. */
    @Test
    void theReceiverRejectsACopyThatIsTooOld() {
        FakePeer lies = FakePeer.lying(folder.resolve("liar"), BEGIN - 1, NodeOnDisk.EPOCH);
        peers.add(lies);
        NodeOnDisk node = setAside(BEGIN, MEMBERS);
        assertThatThrownBy(() -> healing(node, lies.asConfigured(), StateHealing.Trace.NONE).runIfAsked())
                .hasMessageContainingAll("ends at index 19", "begins after index 20");
        assertThat(node.names()).contains("HEAL").doesNotContain("state");
    }

    @Test
    void anInterruptedTransferIsRetried() {
        FakePeer peer = peer(Copy.BEYOND);
        peer.breaksOffOnce();
        NodeOnDisk node = setAside(BEGIN, MEMBERS);
        new StateHealing(
                        node.properties(),
                        NodeOnDisk.formation(),
                        peer.asConfigured(),
                        PeerSecurity.plain(),
                        Duration.ofMinutes(1),
                        StateHealing.Trace.NONE)
                .runIfAsked();
        assertThat(peer.fetched()).isEqualTo(2);
        assertHealed(Copy.BEYOND, node);
    }

    @Test
    void aForeignPeerOrAnInvalidAddressIsSkipped() {
        FakePeer stranger = FakePeer.ofAnotherCluster(folder.resolve("stranger"));
        peers.add(stranger);
        NodeOnDisk node = setAside(
                BEGIN, Configuration.ofVoters(List.of(NodeOnDisk.member("kv-2", ""), NodeOnDisk.member("kv-3", "no address"))));
        assertThatThrownBy(() -> healing(node, stranger.asConfigured(), StateHealing.Trace.NONE).runIfAsked())
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll("kv-3 at no address: ", "belongs to another cluster");
        assertThat(stranger.fetched()).isZero();
    }

    /** The port accepts connections but never responds, like a paused process. */
    @Test
    void aPeerThatHangsDoesNotHoldUpTheNextOne() throws IOException {
        FakePeer peer = peer(Copy.WITHIN);
        try (ServerSocket hangs = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            NodeOnDisk node = setAside(
                    BEGIN,
                    Configuration.ofVoters(List.of(
                            NodeOnDisk.member("kv-2", "127.0.0.1:2"),
                            NodeOnDisk.member("kv-3", "127.0.0.1:" + hangs.getLocalPort()))));
            healing(node, peer.asConfigured(), StateHealing.Trace.NONE).runIfAsked();
            assertHealed(Copy.WITHIN, node);
        }
    }

    /** A crash cannot leave the marker without its state directory. Only deleting the directory by hand can. */
    @Test
    void aMarkerWithoutItsStateFailsAndChangesNothing() throws IOException {
        FakePeer peer = peer(Copy.WITHIN);
        NodeOnDisk node = setAside(BEGIN, MEMBERS);
        assertThatThrownBy(() -> healing(node, peer.asConfigured(), crashAt(StateHealing.Trace.Step.NOTED)).runIfAsked())
                .hasMessage("crash");
        Path away = Files.move(node.state(), folder.resolve("away"));
        assertThatThrownBy(() -> healing(node, peer.asConfigured(), StateHealing.Trace.NONE).runIfAsked())
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll(
                        "needs a state up to log position " + new LogPosition(NodeOnDisk.EPOCH, 30), "put it back");
        Files.move(away, node.state());
        healing(node, peer.asConfigured(), StateHealing.Trace.NONE).runIfAsked();
        assertHealed(Copy.WITHIN, node);
    }

    private FakePeer peer(Copy copy) {
        return peer(copy.index, copy.epoch);
    }

    private FakePeer peer(long index, long epoch) {
        FakePeer peer = FakePeer.holding(folder.resolve("peer-" + peers.size()), index, epoch);
        peers.add(peer);
        return peer;
    }

    /** Leaves the directory as {@code kvctl heal} does. */
    private NodeOnDisk setAside(long beginsAfter, Configuration members) {
        NodeOnDisk node = new NodeOnDisk(folder.resolve("data")).make(beginsAfter, members);
        try (KvStore store = KvStore.open(node.state())) {
            store.markDamaged("It is wrong.");
        }
        assertThatNoException().isThrownBy(() -> {
            Files.createFile(node.properties().healFile());
            Files.move(node.state(), node.data().resolve("state.damaged-1"));
        });
        return node;
    }

    /** The time limit is zero, so each peer is asked only once. */
    private static StateHealing healing(NodeOnDisk node, Map<String, String> configured, StateHealing.Trace trace) {
        return new StateHealing(node.properties(), NodeOnDisk.formation(), configured, PeerSecurity.plain(), Duration.ZERO, trace);
    }

    private static StateHealing.Trace crashAt(StateHealing.Trace.Step last) {
        return step -> {
            if (step == last) {
                throw new IllegalStateException("crash");
            }
        };
    }

    private void assertHealed(Copy copy, NodeOnDisk node) {
        assertThat(node.names()).doesNotContain("HEAL");
        assertThat(node.data().resolve("snapshots/healing")).doesNotExist();
        NodeOnDisk.Started started = node.start();
        assertThat(started.log().lastIndex()).isEqualTo(copy.lastIndex);
        assertThat(started.log().hardState()).isEqualTo(copy.promised());
        assertThat(started.state()).isEqualTo(stateAt(copy));
        assertThat(node.names()).as("for analysis").anyMatch(name -> name.startsWith("state.damaged-"));
    }

    /** The expected state after the copy and the rest of the log are applied. */
    private StoreState stateAt(Copy copy) {
        return expected.computeIfAbsent(copy, _ -> {
            try (KvStore store = KvStore.open(folder.resolve("expected-" + copy))) {
                FakePeer.apply(store, copy.lastIndex, copy.epoch);
                return store.state();
            }
        });
    }
}
