package io.canvass.kv.node.config;

import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** No port is opened. */
@Tag("gate")
class PeerExposureTest {
    private static final String THREE_HOSTS = "--kv.cluster.voters=kv-1@a:9080,kv-2@b:9080,kv-3@c:9080";

    private static boolean isOpen(String arguments) {
        try (SettingsDryRun settings = SettingsDryRun.of(List.of(arguments.split(" ")))) {
            return PeerExposure.isOpen(settings.properties(), settings.plan());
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
        "--kv.peer.host=:: --kv.cluster.voters=kv-1@localhost:9080"
    })
    void aPortThatOtherMachinesReachNeedsTls(String arguments) {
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
    }

    @ParameterizedTest
    @ValueSource(strings = {"--kv.node.id=kv-1", "--kv.cluster.voters=kv-1@localhost:9081,kv-2@[::1]:9082"})
    void nodesOnOneMachineNeedNoSetting(String arguments) {
        assertThat(isOpen(arguments)).isFalse();
    }
}
