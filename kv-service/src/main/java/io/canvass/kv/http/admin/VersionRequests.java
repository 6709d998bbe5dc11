package io.canvass.kv.http.admin;

import java.io.IOException;
import java.util.List;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.service.ReadBarrier;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.info.BuildProperties;
import org.springframework.core.env.Environment;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;

/** {@code GET /v1/version}: returns this node's Canvass and Java versions. */
@Component
final class VersionRequests implements Endpoints {
    private final String version;
    /** The Helm chart sets it, and its preflight reads it here, because settings can move the actuator. */
    private final String podRevision;
    private final ReadBarrier reads;

    /** @param build absent when running from unpackaged classes */
    VersionRequests(ObjectProvider<BuildProperties> build, ReadBarrier reads, Environment environment) {
        BuildProperties properties = build.getIfAvailable();
        String known = properties == null ? null : properties.getVersion();
        this.version = known == null ? "unknown" : known;
        this.podRevision = environment.getProperty("info.pod.revision", "");
        this.reads = reads;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.control("/v1/version", "GET", Access.KNOWN, this::version));
    }

    private void version(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters.parse(request.getQueryString(), List.of());
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, "Accept that type or */*.");
        Replies.stamp(request, response, reads.view());
        Replies.mustRevalidate(response);
        Replies.send(response, MediaType.APPLICATION_JSON_VALUE, KvJson.object(json -> {
            json.writeStringProperty("version", version);
            json.writeStringProperty("java", Runtime.version().toString());
            ReportFields.known(json, "podRevision", podRevision);
        }));
    }
}
