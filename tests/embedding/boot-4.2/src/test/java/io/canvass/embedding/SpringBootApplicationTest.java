package io.canvass.embedding;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.RaftNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Spring Boot selects the protobuf runtime, which must not be older than the library's generated code. */
@Tag("full")
class SpringBootApplicationTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    @Test
    void replicasInAnApplicationReplicateACommand() throws Exception {
        try (ConfigurableApplicationContext application =
                SpringApplication.run(Application.class, "--folder=" + folder, "--canvass.enabled=false")) {
            Replicas replicas = application.getBean(Replicas.class);
            RaftNode<Integer> leader = await("a leader")
                    .atMost(PATIENCE)
                    .until(() -> leading(replicas), leading -> !leading.isEmpty())
                    .getFirst();
            assertThat(leader.propose(Bytes.ofUtf8("count")).get(PATIENCE.toSeconds(), TimeUnit.SECONDS).result())
                    .isEqualTo(1);
            await("the follower").atMost(PATIENCE).until(() -> replicas.counts().equals(List.of(1, 1)));
        }
    }

    private static List<RaftNode<Integer>> leading(Replicas replicas) {
        return replicas.nodes().stream().filter(node -> node.status().leads()).toList();
    }

    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        Replicas replicas(@Value("${folder}") Path folder) {
            return new Replicas(folder);
        }
    }
}
