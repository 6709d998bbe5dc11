package io.canvass.test;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;

import io.canvass.client.WriteOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Starts several nodes and makes an AOT cache. In the everyday build, the starter's tests use this module. */
@Tag("full")
class CanvassServerIT {
    @Test
    void eachNodeStartsEmptyAndEndsWhenItIsClosed() {
        for (int i = 0; i < 2; i++) {
            ProcessHandle process;
            try (CanvassServer server = CanvassServer.start()) {
                server.client().put("k", "v", WriteOption.ifAbsent());
                process = ProcessHandle.of(server.pid()).orElseThrow();
            }
            assertThat(process.isAlive()).isFalse();
        }
    }

    @Test
    void aBadSettingIsNamed() {
        assertThatThrownBy(() -> CanvassServer.start("kv.lease.tick=never")).hasMessageContaining("kv.lease.tick");
        assertThatThrownBy(() -> CanvassServer.start("tick")).hasMessageContaining("\"tick\" is not a setting");
    }

    @Test
    @Timeout(300)
    void aNodeFromTheStartCacheExpiresKeysAndServesWatches() throws Exception {
        try (CanvassServer server = CanvassServer.start()) {
            assertThat(ProcessHandle.of(server.pid()).orElseThrow().info().commandLine().orElseThrow()).contains("spring.aot.enabled=true");
            CountDownLatch writtenAndExpired = new CountDownLatch(2);
            server.client().watch("k", (revision, changes) -> writtenAndExpired.countDown());
            server.client().put("k", "v", WriteOption.ttl(Duration.ofSeconds(1)));
            writtenAndExpired.await();
            assertThat(server.client().get("k")).isEmpty();
        }
    }
}
