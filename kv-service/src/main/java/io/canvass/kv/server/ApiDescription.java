package io.canvass.kv.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.node.config.WebSettings;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ClassPathResource;
import org.springframework.stereotype.Component;
import org.springframework.util.function.SingletonSupplier;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.json.JsonMapper;

/**
 * Serves {@code openapi.yaml}, as it is and as JSON. The file is handwritten, because handlers parse raw requests and their
 * signatures reveal nothing. Tests compare it with the real endpoints.
 */
@Component
final class ApiDescription implements Endpoints {
    static final String JSON_PATH = "/v3/api-docs";
    static final String YAML_PATH = JSON_PATH + ".yaml";

    private final String contextPath;

    ApiDescription(Environment environment) {
        contextPath = new WebSettings(environment).contextPath();
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                serve(JSON_PATH, "application/json", this::json),
                serve(YAML_PATH, "application/vnd.oai.openapi", this::yaml));
    }

    /** The content is made at the first request, so that it does not slow down the start. */
    private static Endpoint serve(String path, String mediaType, Supplier<byte[]> content) {
        SingletonSupplier<byte[]> once = SingletonSupplier.of(content);
        return Endpoint.control(path, "GET", Access.OPEN, (request, response) -> {
            Replies.stamp(request, response);
            Replies.send(response, mediaType, once.obtain());
        });
    }

    private byte[] json() {
        Object document = new Yaml().load(new String(yaml(), StandardCharsets.UTF_8));
        return JsonMapper.shared().writeValueAsBytes(document);
    }

    private byte[] yaml() {
        try {
            String server = contextPath.isEmpty() ? "/" : JsonMapper.shared().writeValueAsString(contextPath);
            return new ClassPathResource("/openapi.yaml", ApiDescription.class)
                    .getContentAsString(StandardCharsets.UTF_8)
                    .replace("\n  - url: /\n", "\n  - url: " + server + "\n")
                    .getBytes(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
