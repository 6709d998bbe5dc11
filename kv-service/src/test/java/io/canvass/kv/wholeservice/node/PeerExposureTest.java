package io.canvass.kv.wholeservice.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.PeerExposure;
import io.canvass.kv.node.config.SettingsDryRun;
import io.canvass.raft.core.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** No port is opened. */
@Tag("full")
class PeerExposureTest {
    private static final String THREE_HOSTS = "--kv.cluster.voters=kv-1@a:9080,kv-2@b:9080,kv-3@c:9080";
    private static final String LOCAL = "--kv.cluster.voters=kv-1@localhost:9081,kv-2@[::1]:9082";
    private static final String TOKENS = "--kv.security.authentication=true";
    private static final String CERTIFICATES = "--server.ssl.client-auth=need --server.ssl.trust-certificate=ca.crt";

    private static final Configuration ALONE = ClusterPlan.voters("kv-1", List.of());
    private static final Configuration PAIR = ClusterPlan.voters("kv-1", List.of("kv-1@[::1]:1", "kv-2@[::1]:2"));

    private static boolean isOpen(String arguments) {
        return exposure(arguments).isOpen();
    }

    private static PeerExposure exposure(String arguments) {
        try (SettingsDryRun settings = SettingsDryRun.of(List.of(arguments.split(" ")))) {
            return settings.peerExposure();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {
        THREE_HOSTS,
        THREE_HOSTS + " --kv.security.authentication=true --server.address=0.0.0.0",
        THREE_HOSTS + " --kv.cluster.auto-join=false",
        THREE_HOSTS + " --kv.node.id=kv-4 --kv.peer.advertise=d:9080",
        "--kv.peer.advertise=a:9080",
        "--kv.peer.host=192.0.2.1",
        "--kv.peer.host=:: --kv.cluster.voters=kv-1@localhost:9080",
        LOCAL + " " + TOKENS,
        LOCAL + " " + TOKENS + " --kv.node.id=kv-3",
        LOCAL + " " + CERTIFICATES,
        THREE_HOSTS + " " + TOKENS + " --kv.peer.host=127.0.0.1"
    })
    void aPortThatStrangersReachNeedsTls(String arguments) {
        assertThatExceptionOfType(InvalidSettingException.class)
                .isThrownBy(() -> isOpen(arguments))
                .withMessageContainingAll("could join the cluster", "kv.peer.tls.mode=accept", "kv.peer.insecure=true");
    }

    @ParameterizedTest
    @CsvSource({
        "--kv.peer.insecure=true, true",
        "--kv.security.insecure=true, true",
        "--kv.peer.tls.bundle=peers --kv.peer.tls.mode=accept, true",
        "--kv.peer.tls.bundle=peers --kv.peer.tls.mode=dial, true",
        "--kv.peer.tls.bundle=peers, false",
        "--kv.peer.host=127.0.0.1, false"
    })
    void tlsItsStepsOrAnExplicitSettingLetTheNodeStart(String arguments, boolean open) {
        assertThat(isOpen(THREE_HOSTS + " " + arguments)).isEqualTo(open);
        if (!arguments.contains("kv.peer.host")) {
            assertThat(isOpen(LOCAL + " " + TOKENS + " " + arguments)).isEqualTo(open);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--kv.node.id=kv-1", LOCAL})
    void nodesOnOneMachineWithoutAuthenticationNeedNoSetting(String arguments) {
        assertThat(isOpen(arguments)).isFalse();
        assertThat(exposure(arguments).whyPeersAreRefused()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {TOKENS, CERTIFICATES, TOKENS + " --kv.cluster.voters=kv-1@localhost:9081"})
    void aSingleNodeWithAuthenticationStartsAndAcceptsNoPeer(String arguments) {
        PeerExposure peers = exposure(arguments);
        peers.opened(ALONE, () -> false, () -> true);
        assertThat(peers.isOpen()).isFalse();
        assertThat(peers.whyNoNewMember()).isPresent();
        peers.membersChanged(PAIR);
        assertThat(peers.whyPeersAreRefused()).get().asString().contains("until it has a certificate");
    }

    @Test
    void aNodeThatWasLeftAloneStartsWithItsListOfInitialVoters(@TempDir Path data) throws IOException {
        Files.createDirectories(data.resolve("raft/db"));
        PeerExposure peers = exposure(LOCAL + " " + TOKENS + " --kv.data-dir=" + data);
        peers.opened(ALONE, () -> false, () -> true);
        assertThat(peers.whyPeersAreRefused()).isPresent();
    }

    @Test
    void theMembersInTheLogAndTheAuthenticationInTheStateCountToo() {
        assertThatExceptionOfType(InvalidSettingException.class)
                .isThrownBy(() -> exposure(TOKENS).opened(PAIR, () -> false, () -> true))
                .withMessageContaining("other members (kv-2)");
        assertThatExceptionOfType(InvalidSettingException.class)
                .isThrownBy(() -> exposure(LOCAL).opened(PAIR, () -> true, () -> true));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSingleNodeAcceptsNoPeerBeforeItKnowsWhetherAuthenticationIsOn(boolean inTheLog) {
        AtomicBoolean replayed = new AtomicBoolean();
        PeerExposure peers = exposure("--kv.node.id=kv-1");
        peers.opened(ALONE, () -> inTheLog && replayed.get(), replayed::get);
        assertThat(peers.whyPeersAreRefused()).isPresent();
        replayed.set(true);
        assertThat(peers.whyPeersAreRefused().isPresent()).isEqualTo(inTheLog);
    }

    /** A member of an older release, or one with other settings, can turn authentication on. */
    @Test
    void aRunningClusterIsNeverSplit() {
        AtomicBoolean enabled = new AtomicBoolean();
        PeerExposure peers = exposure(LOCAL);
        peers.opened(PAIR, enabled::get, () -> false);
        enabled.set(true);
        assertThat(peers.whyPeersAreRefused()).isEmpty();
        assertThat(peers.isOpen()).isTrue();
    }
}
