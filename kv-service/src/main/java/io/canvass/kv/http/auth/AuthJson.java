package io.canvass.kv.http.auth;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.canvass.kv.http.json.JsonReader;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.request.Base64Url;
import io.canvass.kv.http.request.RequestBody;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.security.Issuer;
import io.canvass.kv.node.service.access.Ownership;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.AuthValidity;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.Role;
import io.canvass.proto.kv.v1.Claims;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.MediaType;
import tools.jackson.core.JsonGenerator;

/** Roles and principals as JSON. */
final class AuthJson {
    static final int MAX_BODY_BYTES = 64 * 1024;

    private AuthJson() {}

    /** The requested properties of a principal. */
    record Wanted(
            Optional<String> name, Optional<String> certificate, List<String> roles, Optional<String> ttl,
            Claims claims) {}

    /** Reads a body with some of the known members. */
    static Wanted wanted(HttpServletRequest request, List<String> known) throws IOException {
        List<String> roles = new ArrayList<>();
        String[] texts = new String[3];
        Claims.Builder claims = Claims.newBuilder();
        read(request, json -> json.object(known, member -> {
            switch (member) {
                case "name" -> texts[0] = json.text();
                case "certificate" -> texts[1] = json.text();
                case "issuer" -> claims.setIssuer(json.text());
                case "claims" -> claims.putAllRequired(claims(json));
                case "ttl" -> texts[2] = json.text();
                default -> json.array(() -> {
                    if (roles.size() > ApplyLimits.MAX_PRINCIPAL_ROLES) {
                        throw json.invalid("exceeds the limit on roles: at most " + ApplyLimits.MAX_PRINCIPAL_ROLES);
                    }
                    roles.add(json.text());
                });
            }
        }));
        return new Wanted(
                Optional.ofNullable(texts[0]), Optional.ofNullable(texts[1]), roles, Optional.ofNullable(texts[2]),
                claims.build());
    }

    /** Reads {@code {"groups":"shop"}}. */
    static Map<String, String> claims(JsonReader json) {
        Map<String, String> claims = new TreeMap<>();
        json.map(name -> {
            if (claims.size() == ApplyLimits.MAX_CLAIMS) {
                throw json.invalid("exceeds the limit on claims: at most " + ApplyLimits.MAX_CLAIMS);
            }
            claims.put(name, json.isFlag() ? json.scalar() : json.utf8().toUtf8());
        });
        return claims;
    }

    /** Writes where people can sign in, if anywhere. */
    static void signIn(JsonGenerator json, List<Issuer> issuers) {
        List<Issuer> offered = issuers.stream().filter(issuer -> issuer.settings().signIn()).toList();
        if (offered.isEmpty()) {
            return;
        }
        KvJson.objects(json, "signIn", offered, (_, issuer) -> {
            json.writeStringProperty("name", issuer.name());
            json.writeStringProperty("url", issuer.iss());
            json.writeStringProperty("clientId", issuer.settings().audience());
            json.writeStringProperty("scope", issuer.settings().scope());
        });
    }

    /** Reads {@code {"rights":[{"right":"read","prefix":"app/"}]}}. */
    static List<Role.Grant> grants(HttpServletRequest request) throws IOException {
        List<Role.Grant> grants = new ArrayList<>();
        read(request, json -> json.object(List.of("rights"), _ -> grants.addAll(grants(json))));
        return grants;
    }

    static List<Role.Grant> grants(JsonReader json) {
        List<Role.Grant> grants = new ArrayList<>();
        json.array(() -> {
            if (grants.size() > ApplyLimits.MAX_GRANTS) {
                throw json.invalid("exceeds the limit on rights: at most " + ApplyLimits.MAX_GRANTS);
            }
            grants.add(grant(json));
        });
        return grants;
    }

    private static Role.Grant grant(JsonReader json) {
        List<Right> right = new ArrayList<>();
        List<Bytes> prefix = new ArrayList<>();
        List<Bytes> start = new ArrayList<>();
        List<Bytes> end = new ArrayList<>();
        List<Bytes> key = new ArrayList<>();
        json.object(List.of("right", "prefix", "prefix64", "key", "key64", "start", "start64", "end", "end64"), member -> {
            switch (member) {
                case "right" -> {
                    String word = json.text();
                    right.add(Right.ofWord(word).orElseThrow(() ->
                            json.invalid("must be read, write, lock, report, propose, monitor, backup or admin")));
                }
                case "prefix", "prefix64" -> prefix.add(bytes(json, member));
                case "key", "key64" -> key.add(bytes(json, member));
                case "start", "start64" -> start.add(bytes(json, member));
                default -> end.add(bytes(json, member));
            }
        });
        if (right.isEmpty()) {
            throw json.invalid("names no right");
        }
        if (prefix.size() > 1) {
            throw json.invalid("has both prefix and prefix64");
        }
        if (prefix.size() + key.size() + start.size() > 1 || end.size() > start.size()) {
            throw json.invalid("must have one prefix, one key, or one start with an optional end");
        }
        if (!key.isEmpty() || !start.isEmpty()) {
            return new Role.Grant(
                    right.getFirst(), key.isEmpty() ? new KeySpan(start.getFirst(), end.stream().findFirst(), 0) : KeySpan.only(key.getFirst()));
        }
        if (prefix.isEmpty() && right.getFirst().isOnNames()) {
            throw json.invalid("names no prefix; use \"\" for all keys");
        }
        return new Role.Grant(right.getFirst(), prefix.isEmpty() ? Bytes.EMPTY : prefix.getFirst());
    }

    private static Bytes bytes(JsonReader json, String member) {
        return member.endsWith("64")
                ? Base64Url.decode(json.text()).orElseThrow(() -> json.invalid("is not base64url (RFC 4648, section 5)"))
                : json.utf8();
    }

    private static void read(HttpServletRequest request, Consumer<JsonReader> reading) throws IOException {
        RequestHeaders.requireContentType(request, MediaType.APPLICATION_JSON);
        try (InputStream body = RequestBody.bounded(request, MAX_BODY_BYTES);
                JsonReader json = new JsonReader("The body", new ByteArrayInputStream(body.readAllBytes()))) {
            json.begin();
            reading.accept(json);
            json.end();
        }
    }

    static void role(JsonGenerator json, Role role) {
        json.writeStringProperty("name", role.name());
        rights(json, role.grants());
        declaredBy(json, role.declaredBy());
    }

    private static void declaredBy(JsonGenerator json, String mark) {
        if (!mark.isEmpty()) {
            KvJson.strings(json, "declaredBy", Ownership.files(mark));
        }
    }

    static void rights(JsonGenerator json, List<Role.Grant> grants) {
        KvJson.objects(json, "rights", grants, (_, grant) -> {
            json.writeStringProperty("right", grant.right().word());
            KeySpan span = grant.span();
            if (span.isOnly()) {
                KvJson.textOrBytes(json, "key", span.start());
            } else if (!grant.isPrefix()) {
                KvJson.textOrBytes(json, "start", span.start());
                span.end().ifPresent(end -> KvJson.textOrBytes(json, "end", end));
            } else if (grant.right().isOnNames()) {
                KvJson.textOrBytes(json, "prefix", span.start());
            }
        });
    }

    /** Never writes a hash or salt. */
    static void principal(JsonGenerator json, Principal principal) {
        json.writeStringProperty("name", principal.name());
        if (principal.credential() instanceof Principal.Credential.Certificate(String identity)) {
            json.writeStringProperty("certificate", identity);
        } else if (principal.credential() instanceof Principal.Credential.User user) {
            json.writeStringProperty("certificate", AuthValidity.COMMON_NAME + principal.name());
            json.writeBooleanProperty("hasPassword", user.hasPassword());
        } else if (principal.credential() instanceof Principal.Credential.Claims claims) {
            json.writeStringProperty("issuer", claims.issuer());
            json.writeObjectPropertyStart("claims");
            claims.required().forEach(json::writeStringProperty);
            json.writeEndObject();
        }
        KvJson.strings(json, "roles", principal.roles());
        declaredBy(json, principal.declaredBy());
        json.writeStringProperty("createdAt", Instant.ofEpochMilli(principal.createdMillis()).toString());
        expiry(json, principal.expiresMillis());
        if (principal.credential() instanceof Principal.Credential.Token token) {
            token.previous().stream().findFirst().ifPresent(previous -> previousExpiry(json, previous.untilMillis()));
        }
    }

    /** Writes when the previous secret expires. */
    static void previousExpiry(JsonGenerator json, long untilMillis) {
        json.writeStringProperty("previousExpiresAt", Instant.ofEpochMilli(untilMillis).toString());
    }

    static void expiry(JsonGenerator json, long expiresMillis) {
        if (expiresMillis == 0) {
            json.writeNullProperty("expiresAt");
        } else {
            json.writeStringProperty("expiresAt", Instant.ofEpochMilli(expiresMillis).toString());
        }
    }
}
