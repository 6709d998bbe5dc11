package io.canvass.kv.server;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.canvass.kv.api.ApiTest;
import io.canvass.kv.http.request.Endpoint;
import io.swagger.v3.core.util.Json31;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.PathItem;
import org.junit.jupiter.api.Test;
import org.springdoc.core.service.OpenAPIService;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/** A node serves {@code openapi.yaml}, which describes exactly the endpoints that exist. */
class ApiDescriptionTest extends ApiTest {
    private static final JsonMapper JSON = JsonMapper.shared();

    @Test
    void aNodeServesTheFileAsItIs() throws Exception {
        JsonNode served = http.get("/v3/api-docs").json();
        JsonNode file = JSON.readTree(Json31.mapper().writeValueAsString(ApiDescription.read()));
        assertThat(served).isEqualTo(file);
        assertThat(http.get("/v3/api-docs.yaml").status()).isEqualTo(200);
    }

    /** If springdoc cannot copy the document, it logs a warning and returns the original. */
    @Test
    void springdocCanCopyTheDocument() {
        assertThat(server.bean(OpenAPIService.class).build(Locale.ROOT))
                .withFailMessage("springdoc could not copy openapi.yaml")
                .isNotSameAs(server.bean(OpenAPI.class));
    }

    /** Client generators produce a void method for a body without a schema, and invalid code for a schema with several types. */
    @Test
    void eachBodyHasASchemaAndEachSchemaOneType() throws Exception {
        JsonNode file = JSON.readTree(Json31.mapper().writeValueAsString(ApiDescription.read()));
        assertThat(file.findValues("content")).isNotEmpty().allSatisfy(content -> assertThat(content.values())
                .allSatisfy(body -> assertThat(body.path("schema").isObject()).as("%s", content).isTrue()));
        assertThat(file.findValues("type")).isNotEmpty().noneMatch(JsonNode::isArray);
    }

    @Test
    void everyEndpointIsDescribedAndNoOther() {
        Map<String, Set<String>> described = new TreeMap<>();
        ApiDescription.read().getPaths().forEach((path, item) -> described.put(path, methods(item)));
        assertThat(described).isEqualTo(served());
    }

    private Map<String, Set<String>> served() {
        Map<String, Set<String>> served = new TreeMap<>();
        for (Endpoint endpoint : server.bean(KvRoutes.class).endpoints()) {
            served.put(endpoint.template(), new TreeSet<>(endpoint.handlers().keySet()));
        }
        // The console's files are not part of the API.
        served.remove("/ui/{*file}");
        return served;
    }

    private static Set<String> methods(PathItem item) {
        Set<String> methods = new TreeSet<>();
        Arrays.stream(PathItem.HttpMethod.values())
                .filter(method -> item.readOperationsMap().containsKey(method))
                .forEach(method -> methods.add(method.name().toUpperCase(Locale.ROOT)));
        return methods;
    }
}
