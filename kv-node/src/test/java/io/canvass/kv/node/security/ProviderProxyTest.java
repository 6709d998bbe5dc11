package io.canvass.kv.node.security;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.node.config.TestSettings;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Which proxy a request would use. Nothing is sent. */
class ProviderProxyTest {
    private static final URI PROVIDER = URI.create("https://Login.company.invalid/keys");
    private static final String PROXY = "proxy.invalid:65535";

    @Test
    void kvctlReadsTheVariablesOfCurl() throws IOException {
        for (String value : List.of(PROXY, "http://" + PROXY + "/", "http://a:b@" + PROXY)) {
            for (String name : List.of("HTTPS_PROXY", "https_proxy")) {
                ProviderProxy proxy = ProviderProxy.ofVariables(Map.of(name, value, "no_proxy", "pany.invalid,"));
                assertThat(proxy.address(PROVIDER)).contains(PROXY);
                assertThat(proxy.address(URI.create("https://localhost"))).isEmpty();
            }
        }
        for (String direct : List.of("*", "a, .company.invalid", "*.invalid", "LOGIN.company.invalid")) {
            ProviderProxy proxy = ProviderProxy.ofVariables(Map.of("HTTPS_PROXY", "a:b@" + PROXY, "NO_PROXY", direct));
            assertThat(proxy.address(PROVIDER)).as(direct).isEmpty();
            assertThat(proxy.authorization(PROVIDER)).isEmpty();
        }
        assertThat(ProviderProxy.ofVariables(Map.of("HTTPS_PROXY", "a:%40+@" + PROXY)).authorization(PROVIDER))
                .contains("Basic " + Base64.getEncoder().encodeToString("a:@+".getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void anUnusableVariableIsNamedWithoutItsPassword() {
        for (String value : List.of("socks5://a:secret@" + PROXY, "a:secret%@" + PROXY, "a:secret@a.invalid:65536")) {
            assertThatThrownBy(() -> ProviderProxy.ofVariables(Map.of("HTTPS_PROXY", value)))
                    .hasMessageStartingWith("HTTPS_PROXY must")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void javasProxyAppliesToProvidersButNotToTheApiServer() throws IOException {
        // Java never uses it for loopback, so other tests are not affected.
        System.setProperty("https.proxyHost", "java.invalid");
        try {
            assertThat(ofNode("audience=a")).contains("java.invalid:443");
            assertThat(ofNode("kubernetes-token-file=token")).isEmpty();
            assertThat(ofNode("proxy=http://" + PROXY)).contains(PROXY);
            assertThat(ProviderProxy.ofVariables(Map.of("HTTPS_PROXY", PROXY)).address(PROVIDER))
                    .contains("java.invalid:443");
        } finally {
            System.clearProperty("https.proxyHost");
        }
    }

    private static Optional<String> ofNode(String setting) throws IOException {
        var issuers = TestSettings.of("security.issuers.a." + setting).security().issuers();
        return ProviderProxy.of(issuers.values().iterator().next()).address(PROVIDER);
    }
}
