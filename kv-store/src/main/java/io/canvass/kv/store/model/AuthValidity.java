package io.canvass.kv.store.model;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.AuthEdit;
import io.canvass.proto.kv.v1.Authority;
import io.canvass.proto.kv.v1.Claims;
import io.canvass.proto.kv.v1.Grant;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.PrincipalPut;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.RolePut;
import io.canvass.proto.kv.v1.TokenRotate;

/** Validates role and principal commands without reading the store. Used by {@link Validity}. */
public final class AuthValidity {
    public static final int HASH_BYTES = 32;
    public static final int MAX_DECLARED_BY_BYTES = 16 * 1024;
    public static final String COMMON_NAME = "cn:";

    /** The allowed prefixes of a certificate name. */
    public static final List<String> CERTIFICATE_KINDS = List.of("subject:", COMMON_NAME, "dns:", "uri:", "email:");

    private static final Pattern NAME =
            Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0," + (ApplyLimits.MAX_AUTH_NAME_BYTES - 1) + "}");

    /** A user's name is also the common name of its certificates, which often has ':' or '@'. */
    private static final Pattern USER_NAME =
            Pattern.compile("[A-Za-z0-9][A-Za-z0-9._:@-]{0," + (ApplyLimits.MAX_AUTH_NAME_BYTES - 1) + "}");

    /** The cost is at most 12, which bounds the time of a login. */
    private static final Pattern SALT = Pattern.compile("\\$2a\\$1[0-2]\\$[./A-Za-z0-9]{22}");

    private static final Pattern ISSUER = Pattern.compile("[a-z0-9][a-z0-9-]{0,31}");
    /** No principal and no other lease owner has a slash in its name. */
    private static final Pattern SUBJECT = Pattern.compile(ISSUER + "/[A-Za-z0-9_-]{43}");

    private AuthValidity() {}

    public static boolean isIssuerName(String name) {
        return ISSUER.matcher(name).matches();
    }

    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    public static boolean isUserName(String name) {
        return USER_NAME.matcher(name).matches();
    }

    public static Optional<Refused> ofRole(RolePut put) {
        return ofName(put.getName())
                .or(() -> ofGrants(put.getGrantList()))
                .or(() -> ofDeclaration(put.getDeclaredBy()));
    }

    private static Optional<Refused> ofDeclaration(String names) {
        return names.length() <= MAX_DECLARED_BY_BYTES && names.chars().allMatch(c -> c >= ' ' && c <= '~')
                ? Optional.empty()
                : invalid("The names of an entry's declarations must be printable ASCII, and have at most "
                        + MAX_DECLARED_BY_BYTES + " bytes in total.");
    }

    private static Optional<Refused> ofGrants(List<Grant> grants) {
        if (grants.isEmpty() || grants.size() > ApplyLimits.MAX_GRANTS) {
            return invalid("A role must grant 1 to " + ApplyLimits.MAX_GRANTS + " rights.");
        }
        int bytes = 0;
        for (Grant grant : grants) {
            Optional<Right> right = Right.of(grant.getRight());
            if (right.isEmpty()) {
                return invalid("The role grants an unknown right.");
            }
            if (!right.get().isOnNames() && !grant.getPrefix().isEmpty()) {
                return invalid("The right '" + right.get().word() + "' applies to the whole cluster and must not have a prefix.");
            }
            if (grant.hasRange() && !(grant.getPrefix().isEmpty() && right.get().isOnKeys() && hasKeys(grant.getRange()))) {
                return invalid("Only 'read' and 'write' can have a range instead of a prefix, and the range must not be empty.");
            }
            bytes += grant.getPrefix().size() + grant.getRange().getStart().size() + grant.getRange().getEnd().size();
        }
        return bytes > ApplyLimits.MAX_ROLE_BYTES
                ? invalid("The prefixes of a role must not exceed " + ApplyLimits.MAX_ROLE_BYTES + " bytes in total.")
                : Optional.empty();
    }

    static Optional<Refused> ofPrincipal(PrincipalPut put) {
        Optional<Refused> name = ofName(put.getName()).or(() -> ofDeclaration(put.getDeclaredBy()));
        if (name.isPresent()) {
            return name;
        }
        List<String> roles = put.getRoleList();
        if (roles.isEmpty()
                || roles.size() > ApplyLimits.MAX_PRINCIPAL_ROLES
                || new TreeSet<>(roles).size() < roles.size()) {
            return invalid("A principal must have 1 to " + ApplyLimits.MAX_PRINCIPAL_ROLES + " distinct roles.");
        }
        if (put.getExpiresMillis() < 0) {
            return invalid("A principal's expiry time must be after 1970.");
        }
        return switch (put.getCredentialCase()) {
            case TOKEN_HASH -> ofHash(put.getTokenHash());
            case CERTIFICATE -> ofCertificate(put.getCertificate());
            case CLAIMS -> ofClaims(put.getClaims());
            case CREDENTIAL_NOT_SET -> invalid("A principal needs a token or a certificate.");
        };
    }

    static Optional<Refused> ofRotation(TokenRotate rotate) {
        return ofName(rotate.getName())
                .or(() -> ofHash(rotate.getTokenHash()))
                .or(() -> rotate.getExpiresMillis() < 0 || rotate.getPreviousUntilMillis() < 0
                        ? invalid("The expiry times of the new and the previous token must be after 1970.")
                        : Optional.empty());
    }

    /** A name that is only looked up needs no check. */
    static Optional<Refused> ofEdit(AuthEdit edit) {
        return switch (edit.getKindCase()) {
            case ADD_ROLE -> edit.getAddRole().getGrantCount() == 0
                    ? ofName(edit.getAddRole().getName()).or(() -> ofDeclaration(edit.getAddRole().getDeclaredBy()))
                    : ofRole(edit.getAddRole());
            case PERMIT -> Validity.ofRange(edit.getPermit().getRange());
            case ADD_USER -> ofUserName(edit.getAddUser().getName())
                    .or(() -> ofPassword(edit.getAddUser().getPassword()))
                    .or(() -> ofRoles(edit.getAddUser().getRoleList()))
                    .or(() -> ofDeclaration(edit.getAddUser().getDeclaredBy()));
            case DECLARE -> ofDeclaration(edit.getDeclare().getDeclaredBy());
            case SET_PASSWORD -> ofPassword(edit.getSetPassword().getPassword());
            case REMOVE_ROLE, GRANT_ROLE, REVOKE_ROLE, REQUIRE -> Optional.empty();
            case KIND_NOT_SET -> invalid("The change has no kind.");
        };
    }

    private static boolean hasKeys(KeyRange range) {
        return Validity.ofRange(range).isEmpty() && !Validity.span(range).isEmpty();
    }

    public static Optional<Refused> ofRoles(List<String> roles) {
        return roles.size() > ApplyLimits.MAX_PRINCIPAL_ROLES || new TreeSet<>(roles).size() < roles.size()
                ? invalid("A user can have at most " + ApplyLimits.MAX_PRINCIPAL_ROLES + " distinct roles.")
                : Optional.empty();
    }

    private static Optional<Refused> ofPassword(AuthEdit.Password password) {
        if (password.getSalt().isEmpty() && password.getTokenHash().isEmpty()) {
            return Optional.empty();
        }
        return SALT.matcher(password.getSalt()).matches() ? ofHash(password.getTokenHash()) : invalid("The password's salt is not valid.");
    }

    static Optional<Refused> ofUserName(String name) {
        return isUserName(name) ? Optional.empty() : ofName(name);
    }

    private static Optional<Refused> ofHash(ByteString hash) {
        return hash.size() == HASH_BYTES
                ? Optional.empty()
                : invalid("A token hash must be " + HASH_BYTES + " bytes long.");
    }

    private static Optional<Refused> ofCertificate(String identity) {
        boolean known = CERTIFICATE_KINDS.stream()
                .anyMatch(kind -> identity.startsWith(kind) && identity.length() > kind.length());
        return known && identity.getBytes(StandardCharsets.UTF_8).length <= ApplyLimits.MAX_CERTIFICATE_BYTES
                ? Optional.empty()
                : invalid("A certificate name must begin with one of " + String.join(", ", CERTIFICATE_KINDS)
                        + " and be at most " + ApplyLimits.MAX_CERTIFICATE_BYTES + " bytes long.");
    }

    private static Optional<Refused> ofClaims(Claims claims) {
        if (!isIssuerName(claims.getIssuer())) {
            return invalid("An identity's issuer must be a name from kv.security.issuers, which has 1 to 32 lowercase"
                    + " letters, digits or '-'.");
        }
        Map<String, String> required = claims.getRequiredMap();
        if (List.of("iss", "aud").containsAll(required.keySet())) {
            return invalid("An identity needs a claim other than 'iss' and 'aud', such as 'sub' or 'groups', because an"
                    + " issuer may sign tokens for anyone.");
        }
        if (required.containsKey("") || required.containsValue("")) {
            return invalid("The name and the value of a claim must not be empty.");
        }
        long bytes = required.entrySet().stream()
                .mapToLong(claim -> (claim.getKey() + claim.getValue()).getBytes(StandardCharsets.UTF_8).length)
                .sum();
        return required.size() <= ApplyLimits.MAX_CLAIMS && bytes <= ApplyLimits.MAX_CLAIMS_BYTES
                ? Optional.empty()
                : invalid("An identity can have " + ApplyLimits.MAX_CLAIMS + " claims, with "
                        + ApplyLimits.MAX_CLAIMS_BYTES + " bytes in total.");
    }

    public static int maxAuthorBytes(Authority authority) {
        return authority.getIdentityCount() > 0 ? ApplyLimits.MAX_LABEL_BYTES : ApplyLimits.MAX_AUTH_NAME_BYTES;
    }

    static Optional<Refused> ofAuthority(Authority authority) {
        if (authority.getIdentityCount() == 0) {
            return ofUserName(authority.getPrincipal());
        }
        return SUBJECT.matcher(authority.getPrincipal()).matches()
                ? Optional.empty()
                : invalid("The subject of a JWT must be an issuer's name, a slash and a hash.");
    }

    static Optional<Refused> ofName(String name) {
        return isName(name)
                ? Optional.empty()
                : invalid("A role or principal name must consist of 1 to " + ApplyLimits.MAX_AUTH_NAME_BYTES
                        + " letters, digits, '.', '_' or '-', and begin with a letter or digit.");
    }

    private static Optional<Refused> invalid(String detail) {
        return Optional.of(CommandRefusals.invalid(detail));
    }
}
