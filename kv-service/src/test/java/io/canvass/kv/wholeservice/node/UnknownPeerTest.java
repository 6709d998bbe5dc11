package io.canvass.kv.wholeservice.node;

import java.nio.file.Path;

import io.canvass.kv.CanvassApplication;
import io.canvass.kv.node.replication.PeerAccess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The real transport throws the exception that {@link PeerAccess} documents. */
class UnknownPeerTest {
    @Test
    void anUnknownPeerIsAnIllegalArgument(@TempDir Path folder) {
        try (ConfigurableApplicationContext node = SpringApplication.run(CanvassApplication.class,
                "--server.port=0", "--server.address=127.0.0.1", "--kv.peer.port=0", "--kv.shutdown.lame-duck=0s",
                "--spring.main.banner-mode=off", "--kv.data-dir=" + folder.resolve("data"))) {
            PeerAccess peers = node.getBean(PeerAccess.class);
            assertThatThrownBy(() -> peers.channelTo("kv-9")).isInstanceOf(IllegalArgumentException.class).hasMessageContaining("kv-9");
        }
    }
}
