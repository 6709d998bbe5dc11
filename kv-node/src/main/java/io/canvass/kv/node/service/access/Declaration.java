package io.canvass.kv.node.service.access;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.security.Tokens;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.Principal.Credential;
import io.canvass.kv.store.model.Role;
import io.canvass.proto.kv.v1.Claims;
import io.canvass.proto.kv.v1.PrincipalPut;
import io.canvass.raft.core.Bytes;

/**
 * The roles and principals that a cluster should have.
 *
 * @param prune whether the other roles, tokens, certificates and identities are deleted
 * @param overlap how long a replaced secret stays valid
 */
public record Declaration(
        List<Role> roles, List<Holder> principals, Source source, boolean prune, Duration overlap) {
    /**
     * The file that a declaration comes from.
     *
     * @param name if empty, nothing is marked, and only pruning deletes
     * @param formerly the names whose entries pass to this file; absent if the file does not say
     */
    public record Source(String name, Origin origin, Optional<List<String>> formerly) {
        public static final String NAME_HEADER = "Kv-Declaration-Name";
        public static final String RULE = "must be at most 2048 visible ASCII characters, without spaces";

        /** Where the name comes from. */
        public enum Origin {
            FILE,
            HEADER,
            /** Older versions of kvctl send the path of a file that has no name. */
            PATH
        }

        /** Whether a name from the header, or a former name, is valid. */
        public static boolean isValid(String name) {
            return name.matches("[!-~]{0,2048}");
        }

        /** The file's name and its former names. */
        Stream<String> names() {
            return Stream.concat(Stream.of(name), formerly.stream().flatMap(List::stream));
        }
    }

    public enum Kind {
        ROLE,
        TOKEN,
        CERTIFICATE,
        IDENTITY,
        USER;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        static Kind of(Principal principal) {
            return switch (principal.credential()) {
                case Credential.Token _ -> TOKEN;
                case Credential.Certificate _ -> CERTIFICATE;
                case Credential.Claims _ -> IDENTITY;
                case Credential.User _ -> USER;
            };
        }
    }

    /**
     * A token, certificate or identity.
     *
     * @param credential the token, the certificate's name, or the identity's issuer
     * @param claims empty unless it is an identity
     * @param expiresMillis Unix time; 0 for none
     */
    public record Holder(
            Kind kind, String name, String credential, Map<String, String> claims, List<String> roles,
            long expiresMillis) {
        /** The earliest expiry. */
        static final long EXPIRED_MILLIS = 1;

        boolean isExpired(long nowMillis) {
            return expiresMillis != 0 && expiresMillis <= nowMillis;
        }

        /** Omits the token. */
        @Override
        public String toString() {
            return "The " + kind.word() + " '" + name + "'";
        }

        /** @throws IllegalArgumentException see {@link Tokens#declared} */
        Bytes hash() {
            return Tokens.declared(name, credential);
        }

        PrincipalPut.Builder put() {
            PrincipalPut.Builder put =
                    PrincipalPut.newBuilder().setName(name).addAllRole(roles).setExpiresMillis(expiresMillis).setOwnLeases(true);
            if (kind == Kind.IDENTITY) {
                return put.setClaims(Claims.newBuilder().setIssuer(credential).putAllRequired(claims));
            }
            return kind == Kind.TOKEN ? put.setTokenHash(ByteString.copyFrom(hash().array())) : put.setCertificate(credential);
        }
    }
}
