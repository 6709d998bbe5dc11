package io.canvass.kv.http.auth;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.node.security.Issuer;
import io.canvass.kv.node.security.Jwt;
import io.canvass.kv.store.model.Principal.Credential.Claims;

/** Finds what is allowed in an identity, but is probably a mistake. */
final class IdentityWarnings {
    private static final int MAX_NAMES = 10;

    private IdentityWarnings() {}

    /** Joins the warnings about these identities, which are given by name, to another one. */
    static Optional<String> add(Optional<String> other, Map<String, Claims> identities, List<Issuer> known) {
        return Stream.of(other, unknownIssuer(identities, known), editable(identities))
                .flatMap(Optional::stream)
                .reduce((first, next) -> first + " " + next);
    }

    /** An unknown issuer is no error, because the nodes get new settings one by one. */
    private static Optional<String> unknownIssuer(Map<String, Claims> identities, List<Issuer> known) {
        return identities.values().stream()
                .map(Claims::issuer)
                .filter(name -> known.stream().noneMatch(issuer -> issuer.name().equals(name)))
                .min(Comparator.naturalOrder())
                .map(name -> "This node has no kv.security.issuers." + name + ", so it accepts no token from there.");
    }

    private static Optional<String> editable(Map<String, Claims> identities) {
        List<String> names = identities.entrySet().stream()
                .filter(identity -> Jwt.canUsersChoose(identity.getValue().required()))
                .map(Map.Entry::getKey)
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("At many providers, users can edit their profile to match " + listed(names)
                        + ". Require sub or a group instead, or email together with email_verified=true.");
    }

    private static String listed(List<String> names) {
        String more = names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "";
        return names.stream().sorted().limit(MAX_NAMES).collect(Collectors.joining("', '", "'", "'")) + more;
    }
}
