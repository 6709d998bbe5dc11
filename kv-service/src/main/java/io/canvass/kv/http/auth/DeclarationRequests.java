package io.canvass.kv.http.auth;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.JsonReader;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestBody;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.LastAdmin;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.access.AccessChange;
import io.canvass.kv.node.service.access.Declaration;
import io.canvass.kv.node.service.access.Declaration.Source;
import io.canvass.kv.node.service.access.DeclaredAccess;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.Principal.Credential.Claims;
import io.canvass.kv.store.model.Right;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code POST /v1/auth/apply}: makes the roles, tokens and certificates match a declaration. */
@Component
final class DeclarationRequests implements Endpoints {
    private static final int MAX_BODY_BYTES = 4 << 20;
    private static final String PATH_HEADER = "Kv-Declaration-Location";

    private final DeclaredAccess access;
    private final ReadBarrier reads;
    private final Security security;
    private final LastAdmin lastAdmin;

    DeclarationRequests(DeclaredAccess access, ReadBarrier reads, Security security, LastAdmin lastAdmin) {
        this.access = access;
        this.reads = reads;
        this.security = security;
        this.lastAdmin = lastAdmin;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of("/v1/auth/apply", "POST", Access.to(Right.ADMIN), this::apply));
    }

    private void apply(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), List.of("dry-run", "prune", "overlap"));
        boolean dryRun = query.flag("dry-run");
        RequestHeaders.requirePlainBody(request);
        RequestHeaders.requireContentType(request, MediaType.APPLICATION_JSON);
        String name = header(request, Source.NAME_HEADER);
        String path = header(request, PATH_HEADER);
        Declaration declared;
        try (JsonReader json = new JsonReader("The declaration", RequestBody.bounded(request, MAX_BODY_BYTES))) {
            declared = new DeclarationJson(json).read(query, name, path);
        }
        AuthState before = security.auth();
        DeclaredAccess.Outcome outcome = dryRun ? access.preview(declared) : access.apply(declared);
        Map<String, Claims> identities = declared.principals().stream()
                .filter(holder -> holder.kind() == Declaration.Kind.IDENTITY)
                .collect(Collectors.toMap(
                        Declaration.Holder::name, holder -> new Claims(holder.credential(), holder.claims())));
        Optional<String> warning = IdentityWarnings.add(lastAdmin.warning(before), identities, security.issuers());
        Replies.stamp(request, response, reads.view());
        response.setHeader("Cache-Control", "no-store");
        Replies.sendJson(response, json -> {
            json.writeBooleanProperty("dryRun", dryRun);
            KvJson.objects(json, "changes", outcome.changes(), DeclarationRequests::write);
            if (!outcome.declaredBy().isEmpty()) {
                json.writeStringProperty("declaredBy", outcome.declaredBy());
            }
            warning.ifPresent(text -> json.writeStringProperty("warning", text));
        });
    }

    private static String header(HttpServletRequest request, String name) {
        String value = Objects.requireNonNullElse(request.getHeader(name), "");
        if (!Source.isValid(value)) {
            throw QueryParameters.invalid("The header " + name + " " + Source.RULE + ".");
        }
        return value;
    }

    private static void write(JsonGenerator json, AccessChange change) {
        json.writeStringProperty("action", change.action().word());
        json.writeStringProperty("kind", change.kind().word());
        json.writeStringProperty("name", change.name());
        KvJson.strings(json, "details", change.details());
    }
}
