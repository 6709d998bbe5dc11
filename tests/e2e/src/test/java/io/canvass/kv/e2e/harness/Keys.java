package io.canvass.kv.e2e.harness;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

import tools.jackson.databind.JsonNode;

import static org.awaitility.Awaitility.await;

/** Generates key names in groups that each fit in one page, and reads the groups back linearizably. */
public final class Keys implements AutoCloseable {
    private static final int GROUP = 500;
    private static final Duration READ_LIMIT = Duration.ofMinutes(1);

    private final Http http;
    private final String url;

    /** @param url the node to read from */
    public Keys(String url, Access access) {
        this.http = new Http(Duration.ofSeconds(10), access);
        this.url = url;
    }

    public static String name(String writer, int number) {
        return String.format("%s/%04d/%06d", writer, number / GROUP, number);
    }

    /** Reads a writer's first {@code count} keys. */
    public Map<String, Entry> read(String writer, int count) {
        Map<String, Entry> entries = new HashMap<>();
        for (int group = 0; group * GROUP < count; group++) {
            String prefix = String.format("%s/%04d/", writer, group);
            for (JsonNode item : page(prefix).path("items")) {
                entries.put(
                        item.path("key").asString(),
                        new Entry(item.path("value").asString(), item.path("version").asLong()));
            }
        }
        return entries;
    }

    public Http.Reply read(String key) {
        return await("reading " + key)
                .atMost(READ_LIMIT)
                .pollDelay(Duration.ZERO)
                .until(() -> http.get(url + "/v1/kv/" + key), Http.Reply::isSuccess);
    }

    @Override
    public void close() {
        http.close();
    }

    private JsonNode page(String prefix) {
        String request = url + "/v1/kv?limit=" + 2 * GROUP + "&prefix=" + prefix;
        Http.Reply reply = await("reading keys below " + prefix)
                .atMost(READ_LIMIT)
                .pollDelay(Duration.ZERO)
                .until(() -> http.get(request), Http.Reply::isSuccess);
        JsonNode page = reply.json();
        if (page.path("more").asBoolean()) {
            throw new AssertionError("There are more than " + 2 * GROUP + " keys below " + prefix);
        }
        return page;
    }

    public record Entry(String value, long version) {}
}
