package io.canvass.kv.wholeservice.node;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.node.config.Capacity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class CapacityAdviceTest {
    @Test
    void aRefusedWatchIsNotAdvisedToRaiseALoweredSetting() throws IOException, InterruptedException {
        try (EtcdNode node = EtcdNode.start("server.tomcat.max-connections=20"); HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest watch = HttpRequest.newBuilder(URI.create(node.httpUrl() + "/v1/watch?prefix=a")).build();
            try {
                List<InputStream> open = new ArrayList<>();
                while (open.size() < node.bean(Capacity.class).watches()) {
                    open.add(http.send(watch, HttpResponse.BodyHandlers.ofInputStream()).body());
                }

                assertThat(http.send(watch, HttpResponse.BodyHandlers.ofString()).body())
                        .contains("lowered kv.watch.max-streams from 6000 to " + open.size(), "raise server.tomcat.max-connections")
                        .doesNotContain("raise kv.watch.max-streams");
            } finally {
                http.shutdownNow();
            }
        }
    }
}
