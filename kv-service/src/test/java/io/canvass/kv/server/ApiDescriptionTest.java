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
import io.swagger.v3.oas.models.PathItem;
import org.junit.jupiter.api.Test;
import org.springframework.web.servlet.mvc.method.RequestMappingInfo;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code openapi.yaml} is what a node serves, and speaks of every endpoint that there is and of no other. */
class ApiDescriptionTest extends ApiTest {
    private static final JsonMapper JSON = JsonMapper.shared();

    @Test
    void aNodeServesTheFileAsItIs() throws Exception {
        JsonNode served = http.get("/v3/api-docs").json();
        JsonNode file = JSON.readTree(Json31.mapper().writeValueAsString(ApiDescription.read()));
        assertThat(served).isEqualTo(file);
        assertThat(http.get("/v3/api-docs.yaml").status()).isEqualTo(200);
    }

    /** Generators of clients make a method without a result of the first, and code that does not compile of the second. */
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

    /** As curl would find them: the key-value API's own servlet, and Spring's controllers. */
    private Map<String, Set<String>> served() {
        Map<String, Set<String>> served = new TreeMap<>();
        for (Endpoint endpoint : server.bean(KvRoutes.class).endpoints()) {
            served.put(endpoint.template(), new TreeSet<>(endpoint.handlers().keySet()));
        }
        server.bean("requestMappingHandlerMapping", RequestMappingHandlerMapping.class).getHandlerMethods()
                .forEach((mapping, method) -> {
                    if (method.getBeanType().getPackageName().startsWith("io.canvass.kv")) {
                        add(served, mapping);
                    }
                });
        served.remove("/error");
        return served;
    }

    private static void add(Map<String, Set<String>> served, RequestMappingInfo mapping) {
        for (String path : mapping.getPatternValues()) {
            Set<String> methods = served.computeIfAbsent(path, _ -> new TreeSet<>());
            mapping.getMethodsCondition().getMethods().forEach(method -> methods.add(method.name()));
        }
    }

    private static Set<String> methods(PathItem item) {
        Set<String> methods = new TreeSet<>();
        Arrays.stream(PathItem.HttpMethod.values())
                .filter(method -> item.readOperationsMap().containsKey(method))
                .forEach(method -> methods.add(method.name().toUpperCase(Locale.ROOT)));
        return methods;
    }
}
