package io.canvass.kv.api;

import java.util.List;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.client.NamedLock;
import io.canvass.client.ReadOption;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;

/** Live pages of folders with the sizes of values, and lists of locks. */
class BrowsingTest extends ApiTest {
    private static final String FOLDER = "/v1/kv?prefix=app/&separator=/&sizes=true";

    private void seed(String... keys) {
        List.of(keys).forEach(key -> store.seed(Bytes.ofUtf8(key), new byte[key.length()]));
    }

    private static String names(JsonNode page) {
        return String.join(" ", page.path("items").findValuesAsString("key")) + "|"
                + String.join(" ", page.path("folders").valueStream().map(JsonNode::asString).toList());
    }

    private CanvassClient client() {
        return CanvassClient.of("http://127.0.0.1:" + server.port());
    }

    @Test
    void sizesReplaceTheValuesNowAndInThePast() {
        seed("app/a", "app/long");
        store.seed(Bytes.ofUtf8("app/a"), new byte[0]);

        assertThat(http.get(FOLDER).json().path("items").findValuesAsString("size")).containsExactly("0", "8");
        assertThat(http.get(FOLDER + "&revision=2").json().path("items").findValuesAsString("size")).containsExactly("5", "8");
        assertThat(http.get(FOLDER).text()).doesNotContain("value");
        try (CanvassClient client = client()) {
            assertThat(client.folder("app/", "/", ReadOption.sizes(), ReadOption.after("app/a")).entries()).map(Entry::size).containsExactly(8L);
        }
    }

    @Test
    void aPageOfSizesEndsAfter32MebibytesOfValues() {
        for (int i = 10; i < 43; i++) {
            store.seed(Bytes.ofUtf8("app/" + i), new byte[1 << 20]);
        }

        JsonNode page = http.get(FOLDER).json();

        assertThat(page.path("count").asInt()).isEqualTo(32);
        assertThat(names(http.get(FOLDER + "&cursor=" + page.path("next").asString()).json())).isEqualTo("app/42|");
    }

    @ParameterizedTest
    @CsvSource({
        "after=app/a, app/z|app/eu/", "after=app/eu/, app/z|", "after=, app/a app/z|app/eu/", "after=aaaa/a/, app/a app/z|app/eu/",
        "after=b, |", "after64=_w, |", "after=app/eu/&reverse=true, app/a|", "after=zz&reverse=true, app/z app/a|app/eu/", "after=a&reverse=true, |"})
    void aPageBeginsAfterAKeyOrFolderAndStaysInItsRange(String query, String expected) {
        seed("ab", "app/a", "app/eu/1", "app/eu/2", "app/z", "c");

        assertThat(names(http.get(FOLDER + "&" + query).json())).isEqualTo(expected);
        assertThat(names(http.get(FOLDER + "&revision=5&" + query).json())).isEqualTo(expected);
    }

    @Test
    void theLinkOfSuchAPageLeadsToTheNext() {
        seed("app/a", "app/b", "app/c");

        String link = http.get(FOLDER + "&after=app/a&limit=1").header("Link").orElseThrow();

        assertThat(names(http.get(link.substring(1, link.indexOf('>'))).json())).isEqualTo("app/c|");
    }

    @Test
    void countsAndStreamsRefuseTheOptionsOfAPage() {
        for (String option : List.of("sizes=true", "after=a")) {
            assertProblem(http.get("/v1/kv?count-only=true&" + option), 400, "invalid-request");
            assertProblem(http.get("/v1/kv?" + option, "Accept: application/x-ndjson"), 400, "invalid-request");
        }
    }

    @Test
    void locksAndElectionsAreListedApartByNameAndInPages() {
        for (String path : List.of("locks/jobs/b", "locks/jobs/a", "locks/other", "locks64/_w")) {
            assertThat(http.put("/v1/" + path, "{\"owner\":\"me\",\"ttl\":\"1m\"}", "Content-Type: application/json").status()).isEqualTo(201);
        }
        http.put("/v1/elections/jobs/e", "{\"candidate\":\"you\",\"ttl\":\"1m\"}", "Content-Type: application/json");

        JsonNode first = http.get("/v1/locks?prefix=jobs/&limit=1").json();
        JsonNode second = http.get("/v1/locks?prefix=jobs/&limit=1&cursor=" + first.path("next").asString()).json();

        assertThat(first.at("/items/0")).isEqualTo(http.get("/v1/locks/jobs/a").json());
        assertThat(second.path("items").findValuesAsString("name")).containsExactly("jobs/b");
        assertThat(second.path("more").asBoolean()).isFalse();
        assertThat(http.get("/v1/locks").json().at("/items/3/name64").asString()).isEqualTo("_w");
        assertThat(http.get("/v1/locks?prefix=other&cursor=YQ").json().path("count").asInt()).as("a cursor before the prefix").isEqualTo(1);
        assertThat(http.get("/v1/locks?prefix=jobs/&cursor=eg").json().path("count").asInt()).as("a cursor after the prefix").isZero();
        try (CanvassClient client = client()) {
            assertThat(client.admin().locks("jobs/")).map(NamedLock::name).containsExactly("jobs/a", "jobs/b");
            assertThat(client.admin().elections("")).map(lock -> lock.state().holder().name()).containsExactly("you");
        }
    }
}
