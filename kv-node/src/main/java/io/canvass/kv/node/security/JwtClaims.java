package io.canvass.kv.node.security;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/** The claims of one token, or of an object in it, as identities see them. Immutable. */
final class JwtClaims {
    private static final int MAX_SHOWN_CLAIMS = 8;
    private static final int MAX_SHOWN_BYTES = 200;

    private static final String VERIFIED = "_verified";
    /** Entra's name for {@code email_verified}. */
    private static final String ENTRA_VERIFIED = "xms_edov";
    private static final Set<String> FALSE = Set.of("false", "0");
    /** The profile in section 5.1 of OpenID Connect Core, and the user's own attributes at Cognito and Auth0. */
    private static final Pattern EDITABLE = Pattern.compile("((given|family|middle)_|nick|preferred_user)?name|email"
            + "|phone_number|profile|picture|website|gender|birthdate|zoneinfo|locale"
            + "|(address\\.|user_metadata\\.|custom:).*");
    /** Claims that identify no one, because any user of the provider can have them. */
    static final Set<String> COMMON =
            Set.of("iss", "aud", "email_verified", "phone_number_verified", ENTRA_VERIFIED);

    private final Map<String, Value> members;

    private sealed interface Value {}

    private record Text(String text) implements Value {}

    /** A list, a boolean or a number. */
    private record Texts(Set<String> texts) implements Value {}

    private record Nested(JwtClaims claims) implements Value {}

    private record Unverified() implements Value {}

    JwtClaims(Map<?, ?> json) {
        Map<String, Value> found = new HashMap<>();
        json.forEach((name, value) -> {
            boolean unverified = flags(name.toString())
                    .flatMap(flag -> texts(json.get(flag)).stream())
                    .anyMatch(text -> FALSE.contains(text.toLowerCase(Locale.ROOT)));
            found.put(name.toString(), unverified ? new Unverified() : valueOf(value));
        });
        members = Map.copyOf(found);
    }

    /** The claims that say whether the provider has verified this one. */
    private static Stream<String> flags(String name) {
        return name.equals("email") ? Stream.of(name + VERIFIED, ENTRA_VERIFIED) : Stream.of(name + VERIFIED);
    }

    private static Value valueOf(@Nullable Object json) {
        if (json instanceof Map<?, ?> object) {
            return new Nested(new JwtClaims(object));
        }
        return json instanceof String text ? new Text(text) : new Texts(texts(json));
    }

    private static Set<String> texts(@Nullable Object claim) {
        Stream<?> values = claim instanceof List<?> list ? list.stream() : Stream.ofNullable(claim);
        return values.filter(value -> value instanceof String || value instanceof Boolean || value instanceof Long)
                .map(Object::toString)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether users can usually give themselves all these claims. */
    static boolean areEditable(Map<String, String> required) {
        return required.keySet().stream().allMatch(name -> COMMON.contains(name)
                || (EDITABLE.matcher(name).matches() && !requiresVerified(name, required)));
    }

    /** Whether the required claims demand that the provider has verified the named claim. */
    static boolean requiresVerified(String name, Map<String, String> required) {
        return flags(name).map(required::get).anyMatch("true"::equals);
    }

    /** A dot may lead into an object, or be part of a name such as {@code kubernetes.io}. The longest name wins. */
    private Optional<Value> find(String name) {
        Optional<Value> found = Optional.ofNullable(members.get(name));
        for (int dot = name.lastIndexOf('.'); dot > 0 && found.isEmpty(); dot = name.lastIndexOf('.', dot - 1)) {
            Value outer = members.get(name.substring(0, dot));
            if (outer instanceof Nested nested) {
                found = nested.claims().find(name.substring(dot + 1));
            } else if (outer instanceof Unverified) {
                found = Optional.of(outer);
            }
        }
        return found;
    }

    boolean has(String name, String wanted) {
        return find(name).filter(value -> switch (value) {
            case Text one -> one.text().equals(wanted);
            case Texts many -> many.texts().contains(wanted);
            case Nested _, Unverified _ -> false;
        }).isPresent();
    }

    Optional<String> text(String name) {
        return find(name).map(value -> value instanceof Text one ? one.text() : null);
    }

    /** Shows the values of these claims in one line. The missing ones come last. */
    String describe(List<String> names) {
        String shown = names.stream()
                .sorted(Comparator.comparing(name -> find(name).isEmpty()))
                .limit(MAX_SHOWN_CLAIMS)
                .map(name -> name + find(name).map(value -> describe(name, value)).orElse(" is missing"))
                .map(claim -> Jwt.cut(Jwt.shown(claim), MAX_SHOWN_BYTES))
                .collect(Collectors.joining("; "));
        int more = names.size() - MAX_SHOWN_CLAIMS;
        return more > 0 ? shown + "; and " + more + " more" : shown;
    }

    private static String describe(String name, Value value) {
        return switch (value) {
            case Text one -> "='" + one.text() + "'";
            case Texts many when many.texts().isEmpty() -> " has no text";
            case Texts many -> many.texts().stream().sorted().collect(Collectors.joining("', '", "='", "'"));
            case Unverified _ -> " is not verified by the provider";
            case Nested nested -> " is an object with " + nested.claims().members.keySet().stream()
                    .sorted()
                    .map(member -> name + "." + member)
                    .toList();
        };
    }
}
