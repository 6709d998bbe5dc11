package io.canvass.kv.api;

import java.net.URI;
import java.time.Duration;

import io.canvass.kv.etcd.EtcdNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("gate")
class SoleVoterTest {
    @Test
    void anIdleNodeThatIsTheOnlyVoterIsNeverStale() throws InterruptedException {
        Wire http = new Wire(URI.create(EtcdNode.shared().httpUrl()).getPort());
        assertThat(http.put("/v1/kv/sole-voter", "v").status()).isEqualTo(201);

        for (int look = 0; look < 5; look++) {
            Thread.sleep(Duration.ofMillis(50));
            assertThat(http.get("/v1/kv/sole-voter?consistency=local&max-staleness=10ms").text()).isEqualTo("v");
        }
    }
}
