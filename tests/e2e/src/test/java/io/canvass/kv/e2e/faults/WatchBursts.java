package io.canvass.kv.e2e.faults;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.SharedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** A follower that catches up applies more at once than a stream's buffer holds. */
@Timeout(300)
@Tag("full")
@ExtendWith(SharedCluster.class)
public class WatchBursts {
    private static final int WRITES = 600;

    private final LocalCluster cluster;

    WatchBursts(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void aStreamThatIsReadGetsEveryChange() throws Exception {
        LocalNode leader = cluster.awaitLeader();
        LocalNode follower = cluster.others(leader).findFirst().orElseThrow().awaitReady();
        HttpRequest watch = HttpRequest.newBuilder(URI.create(follower.url() + "/v1/watch?key=burst"))
                .header("Accept", "application/x-ndjson")
                .build();
        String put = "{\"put\":{\"key\":\"burst\",\"value\":\"" + "x".repeat(4000) + "\"}}\n";

        try (HttpClient client = HttpClient.newHttpClient();
                Stream<String> lines = client.send(watch, BodyHandlers.ofLines()).body()) {
            follower.pause();
            try {
                assertThat(leader.http().sendLines(leader.url() + "/v1/batch", put.repeat(WRITES)).status())
                        .isEqualTo(200);
            } finally {
                follower.resume();
            }

            List<String> changes = lines.filter(line -> line.contains("\"event\":\"change\"")).limit(WRITES).toList();
            assertThat(changes.size()).isEqualTo(WRITES);
            assertThat(changes.getLast()).contains("\"version\":" + WRITES);
        }
    }
}
