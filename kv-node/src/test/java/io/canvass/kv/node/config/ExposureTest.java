package io.canvass.kv.node.config;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class ExposureTest {
    private static KvProperties.Security settings(boolean authentication, boolean insecure) {
        return new KvProperties.Security(authentication, insecure, "", 1000, false, List.of(), Map.of());
    }

    private static MockEnvironment at(String address) {
        return new MockEnvironment().withProperty("server.address", address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0.0.0.0", "::", "192.0.2.1", "no-such-host.invalid"})
    void withoutAuthenticationOnlyLoopbackIsAllowed(String address) {
        assertThatExceptionOfType(InvalidSettingException.class)
                .isThrownBy(() -> Exposure.of(settings(false, false), at(address)))
                .withMessageStartingWith("server.address is \"" + address + "\", but other machines would have full access")
                .withMessageContaining("kv.security.insecure=true")
                .withMessageContaining("The node was not started");
        assertThat(Exposure.of(settings(false, true), at(address)).allowsAnonymousRemoteAccess()).isTrue();
        assertThat(Exposure.of(settings(true, false), at(address)).allowsAnonymousRemoteAccess()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.0.0.2", "::1", "localhost"})
    void loopbackNeedsNoAuthentication(String address) {
        assertThat(Exposure.of(settings(false, false), at(address)).allowsAnonymousRemoteAccess()).isFalse();
    }

    @Test
    void aSeparateActuatorPortIsCheckedToo() {
        MockEnvironment apart = at("127.0.0.1").withProperty("management.server.port", "9090");
        assertThatExceptionOfType(InvalidSettingException.class)
                .isThrownBy(() -> Exposure.of(settings(false, false), apart))
                .withMessageStartingWith("management.server.address is");
        assertThat(Exposure.of(settings(false, false), apart.withProperty("management.server.address", "127.0.0.1"))
                .allowsAnonymousRemoteAccess()).isFalse();
        assertThat(Exposure.of(settings(false, false), at("127.0.0.1").withProperty("management.server.port", "-1"))
                .allowsAnonymousRemoteAccess()).isFalse();
    }

    private static MockEnvironment needingCertificates() {
        return at("0.0.0.0").withProperty("server.ssl.client-auth", "need").withProperty("server.ssl.bundle", "http")
                .withProperty("spring.ssl.bundle.pem.http.truststore.certificate", "ca.crt")
                .withProperty("management.server.port", "9090");
    }

    @Test
    void requiredClientCertificatesProtectThePorts() {
        assertThat(Exposure.of(settings(false, false), needingCertificates()).allowsAnonymousRemoteAccess()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "server.ssl.client-auth, want", "server.ssl.enabled, false", "spring.ssl.bundle.pem.http.truststore.certificate, ''",
        "management.server.ssl.enabled, false", "management.server.ssl.bundle, http"
    })
    void certificatesThatAStrangerCanAvoidOrObtainProtectNothing(String setting, String value) {
        assertThatExceptionOfType(InvalidSettingException.class)
                .isThrownBy(() -> Exposure.of(settings(false, false), needingCertificates().withProperty(setting, value)));
    }
}
