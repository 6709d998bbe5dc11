package io.canvass.kv.node.security;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.proto.kv.v1.AuthEdit;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Refused;

/**
 * Finds a secret that a caller has put where a name belongs, so that no log or error repeats it. Thread-safe.
 *
 * <p>An issued token and a JWT have a form. A declared token and the admin token can be any long text, so they are
 * found by their hashes. One that the cluster does not know, such as a mistyped one, is still masked where the name of
 * a role or principal belongs, because every long and unknown name there is.
 */
public final class Secrets {
    /** No secret is shorter. */
    public static final int MIN_CHARACTERS = AdminFile.MIN_CHARACTERS;

    public static final String AS_NAME = "A name is the secret of a token. Names are public, so choose another.";

    private static final String MASK = "***";
    private static final int MAX_CHARACTERS = 3 * 512;
    /** Limits the hashes that one text can cause. */
    private static final int MAX_CANDIDATES = 128;
    /** A message may quote only the beginning of a secret. */
    private static final int MIN_QUOTED_CHARACTERS = 16;
    private static final String BEFORE = "/?&=:;,'\"[";
    private static final String AFTER = "/?&=:;,'\".*)";
    private static final String ROTATE = "/rotate";

    /** The name in an issued token is public, and tells the admin which token to revoke. */
    private static final Pattern FORM = Pattern.compile("(" + Tokens.PREFIX + "[\\w.:@%-]{1,189}\\.)[\\w-]{20,}"
            + "|(?:(?<![\\w-])|(?<=%\\p{XDigit}{2}))e(?:yJ|w[o0])[\\w-]{12,}+"
            + "(?:\\.[\\w-]{16,}+(?:\\.[\\w-]*+)?|(?=…))");
    private static final Pattern WORD = Pattern.compile("[!-~]{" + MIN_CHARACTERS + ",}");
    /** The routes of roles and principals, and the audit log's names for those of the etcd port. */
    private static final Pattern NAME = Pattern.compile(
            "(?:/v1/auth/(?:tokens|roles|certificates|identities)/|[?&](?:name|user|role)=)([^?&]+)");

    private final Predicate<String> known;

    /** @param known whether a text is a secret of this cluster */
    Secrets(Predicate<String> known) {
        this.known = known;
    }

    /** Whether the text contains an issued token or a JWT, of any cluster. */
    public static boolean hasFormOfToken(String text) {
        return text.length() >= MIN_CHARACTERS && FORM.matcher(text).find();
    }

    /** Refuses to store a secret as a name, which listings, metrics and the history would show. */
    public Optional<Refused> problem(Command command) {
        AuthEdit edit = command.getAuthEdit();
        return Stream.of(command.getRolePut().getName(), command.getPrincipalPut().getName(),
                        edit.getAddRole().getName(), edit.getAddUser().getName())
                .filter(this::isSecret)
                .findAny()
                .map(_ -> CommandRefusals.of(Refused.Reason.INVALID, AS_NAME).build());
    }

    public boolean isSecret(String name) {
        return hasFormOfToken(name) || (name.length() >= MIN_CHARACTERS && known.test(name));
    }

    /**
     * Masks the secrets in texts about one request.
     *
     * @param target the request's raw path and query
     * @param isName whether a text is known to be the name of a role or principal
     */
    public UnaryOperator<String> mask(String target, Predicate<String> isName) {
        List<String> sent = find(target);
        for (Matcher names = NAME.matcher(target); names.find(); ) {
            String rest = names.group(1);
            String name = rest.endsWith(ROTATE) ? rest.substring(0, rest.length() - ROTATE.length()) : rest;
            if (name.length() >= MIN_CHARACTERS && !isName.test(decoded(name)) && !hasFormOfToken(name)) {
                sent.add(name);
            }
        }
        return text -> {
            String masked = without(text, sent);
            masked = without(masked, target.startsWith(text) ? List.of() : find(masked));
            return hasFormOfToken(masked) ? FORM.matcher(masked).replaceAll("$1" + MASK) : masked;
        };
    }

    /** Tries what lies between two delimiters. A secret may contain them too. */
    private List<String> find(String text) {
        List<String> found = new ArrayList<>();
        int tried = 0;
        for (Matcher words = WORD.matcher(text); words.find(); ) {
            String word = words.group();
            for (int end = word.length(); end >= MIN_CHARACTERS && tried < MAX_CANDIDATES; end--) {
                if (end < word.length() && AFTER.indexOf(word.charAt(end)) < 0) {
                    continue;
                }
                int first = Math.max(0, end - MAX_CHARACTERS);
                for (int start = end - MIN_CHARACTERS; start >= first && tried < MAX_CANDIDATES; start--) {
                    if (start == 0 || BEFORE.indexOf(word.charAt(start - 1)) >= 0) {
                        tried++;
                        String candidate = word.substring(start, end);
                        if (known.test(candidate) || (candidate.contains("%") && known.test(decoded(candidate)))) {
                            found.add(candidate);
                        }
                    }
                }
            }
        }
        return found;
    }

    private static String without(String text, List<String> secrets) {
        String masked = text;
        for (String secret : secrets) {
            masked = without(without(masked, secret), decoded(secret));
        }
        return masked;
    }

    private static String without(String text, String secret) {
        if (secret.length() < MIN_QUOTED_CHARACTERS) {
            return text;
        }
        StringBuilder masked = new StringBuilder();
        String beginning = secret.substring(0, MIN_QUOTED_CHARACTERS);
        int done = 0;
        for (int at = text.indexOf(beginning); at >= 0; at = text.indexOf(beginning, done)) {
            masked.append(text, done, at).append(MASK);
            done = at;
            while (done < text.length() && done - at < secret.length()
                    && text.charAt(done) == secret.charAt(done - at)) {
                done++;
            }
        }
        return masked.append(text, done, text.length()).toString();
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            return text;
        }
    }
}
