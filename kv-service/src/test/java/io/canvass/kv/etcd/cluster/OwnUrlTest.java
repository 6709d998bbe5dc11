package io.canvass.kv.etcd.cluster;

import io.canvass.kv.api.TestServer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class OwnUrlTest {
    @ParameterizedTest
    @CsvSource({
        "http://kv-1:8080, kv-1", "https://proxy.example.net/kv, proxy.example.net", "http://[::1]:8080, [::1]",
        "http://app_kv_1:8080, app_kv_1", "http://me:secret@10.0.0.1:8080/a:b, 10.0.0.1"
    })
    void theDefaultHasTheHostOfTheHttpUrl(String httpUrl, String host) {
        assertThat(OwnUrl.derived("http", httpUrl, 2379)).isEqualTo("http://" + host + ":2379");
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "kv-1:2379", "http://kv-1", "http://kv-1:2379/v3", "http://kv-1:0", "http://kv-1:65536", "http://0.0.0.0:2379", "http://[::]:2379",
        "http://a:1,http://b:1", "unix:///run/etcd", "http://me@kv-1:2379"
    })
    void aUrlThatClientsCannotUseIsRefused(String url) {
        assertThatThrownBy(() -> TestServer.settings("etcd.url=" + url)).rootCause().hasMessageContaining("kv.etcd.url");
    }
}
