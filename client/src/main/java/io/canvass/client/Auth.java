package io.canvass.client;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The types that {@link CanvassAdmin} uses for roles, tokens, client certificates and the audit log. */
public final class Auth {
    private Auth() {}

    /**
     * A right that a role grants.
     *
     * @param name {@code read}, {@code write}, {@code lock}, {@code report}, {@code propose}, {@code monitor},
     *     {@code backup} or {@code admin}
     * @param prefix the keys or names that it covers; absent for a right on the cluster, on one key or on a range
     */
    public record Right(String name, Optional<String> prefix) {
        public static Right read(String prefix) {
            return new Right("read", Optional.of(prefix));
        }

        public static Right write(String prefix) {
            return new Right("write", Optional.of(prefix));
        }

        public static Right lock(String prefix) {
            return new Right("lock", Optional.of(prefix));
        }

        public static Right report(String prefix) {
            return new Right("report", Optional.of(prefix));
        }

        public static Right propose(String prefix) {
            return new Right("propose", Optional.of(prefix));
        }

        public static Right monitor() {
            return new Right("monitor", Optional.empty());
        }

        public static Right backup() {
            return new Right("backup", Optional.empty());
        }

        public static Right admin() {
            return new Right("admin", Optional.empty());
        }

        /** Whether this right lets its holder read the keys under its prefix. */
        public boolean reads() {
            return name.matches("read|report|propose");
        }

        static List<Right> allOf(JsonObject json) {
            return json.objects("rights").stream()
                    .map(right -> new Right(right.text("right"), right.string("prefix").or(() -> right.string("prefix64")
                            .map(bytes -> new String(Base64.getUrlDecoder().decode(bytes), StandardCharsets.UTF_8)))))
                    .toList();
        }

        Map<String, String> json() {
            return prefix.map(text -> Map.of("right", name, "prefix", text)).orElse(Map.of("right", name));
        }
    }

    public record Role(String name, List<Right> rights) {
        static Role of(JsonObject json) {
            return new Role(json.text("name"), Right.allOf(json));
        }
    }

    /**
     * A token without its secret, or a registered client certificate.
     *
     * @param certificate what the certificate must match, such as {@code dns:web.example.net}; empty for a token
     */
    public record Principal(String name, Optional<String> certificate, List<String> roles, Instant createdAt, Optional<Instant> expiresAt) {
        static Principal of(JsonObject json) {
            return new Principal(
                    json.text("name"), json.string("certificate"), json.strings("roles"), Instant.parse(json.text("createdAt")), expiry(json));
        }
    }

    /** A token with its secret. The cluster cannot show the secret again. */
    public record Token(String name, String secret, Optional<Instant> expiresAt) {
        static Token of(JsonObject json) {
            return new Token(json.text("name"), json.text("token"), expiry(json));
        }

        /** Omits the secret. */
        @Override
        public String toString() {
            return "Token[" + name + "]";
        }
    }

    /**
     * The client as the cluster sees it.
     *
     * @param authentication whether the node checks rights
     */
    public record Caller(String principal, boolean authentication, List<Right> rights, Optional<Instant> expiresAt) {
        static Caller of(JsonObject json) {
            return new Caller(json.text("principal"), json.isTrue("authentication"), Right.allOf(json), expiry(json));
        }
    }

    /**
     * An entry of one node's audit log.
     *
     * @param status the HTTP status of the response; 0 if there was none
     */
    public record AuditEntry(
            String node,
            long sequence,
            Instant time,
            String event,
            String principal,
            String remote,
            String method,
            String path,
            int status,
            String requestId,
            String detail) {
        static List<AuditEntry> allOf(JsonObject json) {
            return json.objects("items").stream()
                    .map(item -> new AuditEntry(
                            json.text("node"),
                            item.number("sequence"),
                            Instant.parse(item.text("time")),
                            item.text("event"),
                            item.text("principal"),
                            item.text("remote"),
                            item.text("method"),
                            item.text("path"),
                            (int) item.number("status"),
                            item.text("requestId"),
                            item.text("detail")))
                    .toList();
        }
    }

    private static Optional<Instant> expiry(JsonObject json) {
        return json.string("expiresAt").map(Instant::parse);
    }
}
