package io.canvass.kv.http.admin;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.security.tls.LoadedCertificates;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.store.model.Right;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code GET /v1/certificates}: returns the certificates and CAs that this node has loaded. It needs no leader. */
@Component
final class CertificateRequests implements Endpoints {
    private final LoadedCertificates loaded;
    private final ReadBarrier reads;

    CertificateRequests(LoadedCertificates loaded, ReadBarrier reads) {
        this.loaded = loaded;
        this.reads = reads;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.control("/v1/certificates", "GET", Access.to(Right.MONITOR), this::get));
    }

    private void get(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters.parse(request.getQueryString(), List.of());
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, "Accept that type or */*.");
        Replies.sendUncached(request, response, reads.view(), json -> {
            json.writeStringProperty("node", reads.view().nodeId());
            loaded.http().ifPresent(port -> write(json, "http", port));
            loaded.peer().ifPresent(port -> write(json, "peer", port));
        });
    }

    private static void write(JsonGenerator json, String name, LoadedCertificates.Port port) {
        json.writeObjectPropertyStart(name);
        json.writeName("certificate");
        write(json, port.certificate());
        json.writeArrayPropertyStart("trusted");
        port.trusted().forEach(authority -> write(json, authority));
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, X509Certificate certificate) {
        json.writeStartObject();
        json.writeStringProperty("sha256", sha256(certificate));
        json.writeStringProperty("subject", certificate.getSubjectX500Principal().getName());
        json.writeStringProperty("issuer", certificate.getIssuerX500Principal().getName());
        json.writeStringProperty("notAfter", certificate.getNotAfter().toInstant().toString());
        json.writeEndObject();
    }

    private static String sha256(X509Certificate certificate) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot hash a loaded certificate", e);
        }
    }
}
