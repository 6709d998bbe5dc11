package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.canvass.kv.e2e.harness.Http;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import static org.assertj.core.api.Assertions.assertThat;

/** A request that changes nothing, and the response of the build that wrote a fixture. */
record Answer(
        String subject, String token, String method, String path, String body, String key, int status,
        JsonNode response) {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    /** Fields that describe the request or the moment, not the stored data. */
    private static final Set<String> NOT_STORED =
            Set.of("expiresInMs", "requestId", "instance", "title", "detail", "node", "leader", "epoch");

    /** @param folder an unpacked fixture */
    static List<Answer> allIn(Path folder) throws IOException {
        return Files.readAllLines(folder.resolve("answers.ndjson")).stream()
                .map(line -> JsonMapper.shared().readValue(line, Answer.class))
                .toList();
    }

    void assertSameAt(String url) {
        Http.Reply reply = ask(url);
        String request = method + " " + path;
        assertThat(reply.status()).as("%s: %s", request, reply.body()).isEqualTo(status);
        JsonNode expected = response.deepCopy();
        // A read reports the store's current revision, which later writes and a restore raise.
        if (key.isEmpty() && expected instanceof ObjectNode fields) {
            fields.remove("revision");
        }
        assertContains(reply.json(), expected, request);
    }

    private Http.Reply ask(String url) {
        String[] headers = key.isEmpty() ? new String[0] : new String[] {"Idempotency-Key", key};
        try (Http http = new Http(PATIENCE, token)) {
            return http.send(method, url + path, body, headers);
        }
    }

    /** A newer release may add fields. */
    private static void assertContains(JsonNode found, JsonNode expected, String where) {
        if (expected.isObject()) {
            expected.properties().stream()
                    .filter(field -> !NOT_STORED.contains(field.getKey()))
                    .forEach(field -> assertContains(
                            found.path(field.getKey()), field.getValue(), where + " ." + field.getKey()));
        } else if (expected.isArray()) {
            assertThat(found.size()).as("size of %s: %s", where, found).isEqualTo(expected.size());
            for (int i = 0; i < expected.size(); i++) {
                assertContains(found.path(i), expected.path(i), where + "[" + i + "]");
            }
        } else {
            assertThat(found.toString()).as(where).isEqualTo(expected.toString());
        }
    }
}
