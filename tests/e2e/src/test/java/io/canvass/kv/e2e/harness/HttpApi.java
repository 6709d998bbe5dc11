package io.canvass.kv.e2e.harness;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code /v1} over HTTP/1.1. */
record HttpApi(NamespacedNode node, Http http) implements Api {
    private static final String DATA = "data: ";

    @Override
    public Optional<String> get(String key) {
        Http.Reply reply = http.get(url("kv/" + key));
        return reply.status() == 404 ? ClientHistory.DELETED : Optional.of(successful(reply).body());
    }

    @Override
    public void put(String key, String value) {
        successful(http.put(url("kv/" + key), value));
    }

    @Override
    public Optional<String> swap(String key, String value) {
        JsonNode previous = successful(http.put(url("kv/" + key + "?prev=true"), value)).json().path("prev");
        return previous.has("value") ? Optional.of(previous.path("value").asString()) : ClientHistory.DELETED;
    }

    @Override
    public void count(String key) {
        successful(http.post(url("counters/" + key + "?add=1")));
    }

    @Override
    public BooleanSupplier grant(Duration ttl) {
        String id = successful(http.send("POST", url("leases"), "{\"ttl\":\"" + ttl.toSeconds() + "s\"}")).json().required("id").asString();
        return () -> {
            Http.Reply reply = http.post(url("leases/" + id + "/keepalive"));
            return reply.status() != 404 && successful(reply).isSuccess();
        };
    }

    @Override
    public String watch(String prefix, long fromRevision, boolean requireLeader, Consumer<Change> changes) {
        String query = "prefix=" + prefix + "&from-revision=" + fromRevision + "&require-leader=" + requireLeader;
        return http.stream(url("watch?" + query), line -> {
            if (line.startsWith(DATA)) {
                JsonNode event = JsonMapper.shared().readTree(line.substring(DATA.length()));
                event.path("changes").forEach(change -> changes.accept(new Change(
                        event.required("revision").asLong(),
                        change.required("key").asString(),
                        change.required("version").asLong())));
            }
        });
    }

    @Override
    public void close() {
        http.close();
    }

    @Override
    public String toString() {
        return node + "/v1";
    }

    private String url(String path) {
        return node.url() + "/v1/" + path;
    }

    private static Http.Reply successful(Http.Reply reply) {
        if (!reply.isSuccess()) {
            throw new Failure(reply.outcome(), reply.status() + " " + reply.body().strip());
        }
        return reply;
    }
}
