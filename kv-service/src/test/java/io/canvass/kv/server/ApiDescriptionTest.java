package io.canvass.kv.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.canvass.kv.api.ApiTest;
import io.canvass.kv.http.request.Endpoint;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/** A node serves {@code openapi.yaml}, which describes exactly the endpoints that exist. */
class ApiDescriptionTest extends ApiTest {
    private static final Set<String> METHODS = Set.of("get", "head", "put", "post", "patch", "delete", "options", "trace");

    @Test
    void aNodeServesTheFileAsItIs() throws IOException {
        String file = Files.readString(Path.of("src/main/resources/openapi.yaml"));
        assertThat(http.get("/v3/api-docs.yaml").text()).isEqualTo(file);
        // This fails for a value that JSON cannot hold, such as a date or a status code without quotes.
        Object document = new Yaml().load(file);
        assertThat(JsonMapper.shared().treeToValue(description(), Object.class)).isEqualTo(document);
    }

    /** Client generators produce a void method for a body without a schema, and invalid code for a schema with several types. */
    @Test
    void eachBodyHasASchemaAndEachSchemaOneType() {
        JsonNode file = description();
        assertThat(file.findValues("content")).isNotEmpty().allSatisfy(content -> assertThat(content.values())
                .allSatisfy(body -> assertThat(body.path("schema").isObject()).as("%s", content).isTrue()));
        assertThat(file.findValues("type")).isNotEmpty().noneMatch(JsonNode::isArray);
    }

    @Test
    void everyEndpointIsDescribedAndNoOther() {
        Map<String, Set<String>> described = new TreeMap<>();
        description().path("paths").forEachEntry((path, item) -> described.put(path, methods(item)));
        assertThat(described).isEqualTo(served());
    }

    private JsonNode description() {
        return http.get("/v3/api-docs").json();
    }

    private Map<String, Set<String>> served() {
        Map<String, Set<String>> served = new TreeMap<>();
        for (Endpoint endpoint : server.bean(KvRoutes.class).endpoints()) {
            served.put(endpoint.template(), new TreeSet<>(endpoint.handlers().keySet()));
        }
        // The console's routes and the description itself are not part of the API.
        served.keySet().removeAll(
                Set.of("/ui/{*file}", "/ui/check", ApiDescription.JSON_PATH, ApiDescription.YAML_PATH));
        return served;
    }

    private static Set<String> methods(JsonNode item) {
        return item.propertyNames().stream()
                .filter(METHODS::contains)
                .map(method -> method.toUpperCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }
}
