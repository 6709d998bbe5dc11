package io.canvass.kv.store.model;

import java.security.MessageDigest;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.canvass.proto.kv.v1.PrincipalPutOrBuilder;
import io.canvass.raft.core.Bytes;

/**
 * A client identity and its roles. Immutable.
 *
 * @param expiresMillis the expiry in milliseconds since 1970, on the clock of the node that checks it; 0 for none
 * @param createdMillis the creation time in log time
 * @param since the auth revision that created it, which distinguishes principals that have had the same name
 * @param leaseName a unique owner name for its leases. Empty if an earlier release created the principal; its leases
 *     are then owned by its name, and it may not use unowned leases
 * @param declaredBy the name of the declaration that manages it; empty if there is none
 */
public record Principal(
        String name,
        Credential credential,
        List<String> roles,
        long expiresMillis,
        long createdMillis,
        long since,
        Optional<String> leaseName,
        String declaredBy) {
    public Principal {
        roles = List.copyOf(roles);
    }

    /** The subject of a JWT. It has the roles of these identities, and its own leases. Empty if there are none. */
    public static Optional<Principal> ofSubject(String subject, List<Principal> identities) {
        List<String> roles = identities.stream().flatMap(identity -> identity.roles.stream()).distinct().toList();
        return identities.stream()
                .max(Comparator.comparingLong(Principal::since))
                .map(last -> new Principal(
                        subject, last.credential, roles, 0, 0, last.since, Optional.of(subject), ""));
    }

    public Principal withRoles(List<String> others) {
        return new Principal(name, credential, others, expiresMillis, createdMillis, since, leaseName, declaredBy);
    }

    public Principal withDeclaredBy(String declaration) {
        return new Principal(name, credential, roles, expiresMillis, createdMillis, since, leaseName, declaration);
    }

    public boolean isExpired(long nowMillis) {
        return expiresMillis != 0 && nowMillis >= expiresMillis;
    }

    /** Whether this principal may use a lease with the given owner. */
    public boolean owns(String leaseOwner) {
        return leaseOwner.isEmpty() ? leaseName.isPresent() : leaseOwner.equals(leaseOwner());
    }

    /** The owner name for leases that this principal creates. */
    public String leaseOwner() {
        return leaseName.orElse(name);
    }

    /** How a principal authenticates. */
    public sealed interface Credential {
        /**
         * @param sha256 the hash of the secret; the secret itself is never stored
         * @param previous the replaced secrets, newest first, including expired ones
         */
        record Token(Bytes sha256, List<Previous> previous) implements Credential {
            public Token {
                previous = List.copyOf(previous);
            }

            /** Whether the secret with this hash is currently valid. */
            public boolean accepts(Bytes hash, long nowMillis) {
                return MessageDigest.isEqual(hash.array(), sha256.array())
                        || previous.stream()
                                .filter(before -> nowMillis < before.untilMillis())
                                .anyMatch(before -> MessageDigest.isEqual(hash.array(), before.sha256().array()));
            }
        }

        /** @param identity the name that the certificate must have, prefixed with its kind */
        record Certificate(String identity) implements Credential {}

        /** An identity: each JWT of this issuer that has all these claims. They are sorted by name. */
        record Claims(String issuer, Map<String, String> required) implements Credential {
            public Claims {
                required = Collections.unmodifiableMap(new TreeMap<>(required));
            }
        }

        /** @param put a principal that passed {@link Validity} */
        static Credential of(PrincipalPutOrBuilder put) {
            if (put.hasClaims()) {
                return new Claims(put.getClaims().getIssuer(), put.getClaims().getRequiredMap());
            }
            return put.hasTokenHash()
                    ? new Token(Bytes.wrap(put.getTokenHash().toByteArray()), List.of())
                    : new Certificate(put.getCertificate());
        }

        /**
         * A user of etcd's API. It has a password, or a certificate whose common name is the principal's name.
         *
         * @param salt empty if there is no password
         * @param sha256 the hash of the token's secret that the password gives with this salt; empty if there is no password
         * @param certificateOnly whether the user never gets a password
         */
        record User(String salt, Bytes sha256, boolean certificateOnly) implements Credential {
            public boolean hasPassword() {
                return !salt.isEmpty();
            }
        }
    }

    /**
     * A replaced secret.
     *
     * @param untilMillis its expiry in milliseconds since 1970, on the clock of the node that checks it
     */
    public record Previous(Bytes sha256, long untilMillis) {}
}
