package io.canvass.kv.tools.cli;

import java.net.URI;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class NodeUrlsTest {
    @ParameterizedTest
    @ValueSource(strings = {"http://kv_1:8080", "http://x_kv_1.net_a/base/", "https://kv-1", "http://[::1]:8080", "http://kv-1.example.:80"})
    void aNodeMayHaveAnyName(String url) {
        assertThatCode(() -> NodeUrls.require(URI.create(url))).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"//kv_1:8080", "ftp://kv_1", "http:///v1", "http://a@kv_1", "http://kv_1:http", "http://kv-1/?a"})
    void anInvalidUrlIsRefused(String url) {
        assertThatThrownBy(() -> NodeUrls.require(URI.create(url))).isInstanceOf(ToolException.class);
    }

    @Test
    void ordinaryUrlsAreUnchanged() {
        URI url = URI.create("https://kv-1.example.net:8080/v1/cluster?x=1");
        assertThat(NodeUrls.forClient(url)).isSameAs(url);
    }

    /** A 64-character label is invalid in DNS, so no query is sent. */
    @Test
    void anUnresolvableNameIsReported() {
        assertThatThrownBy(() -> NodeUrls.forClient(URI.create("http://_" + "x".repeat(63) + ".invalid:8080/")))
                .hasMessageContaining("cannot be resolved");
    }

    @Test
    void aNameThatNoCertificateCanHaveIsRefused() {
        assertThatThrownBy(() -> NodeUrls.forClient(URI.create("https://kv_1:8080/v1/cluster")))
                .hasMessageContaining("cannot be checked against a certificate");
    }
}
