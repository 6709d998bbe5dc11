package io.canvass.spring.config;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.InjectionPoint;
import org.springframework.beans.factory.UnsatisfiedDependencyException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Decrypts {@code {cipher}} values in their documents, and keeps the results out of messages. A value that it cannot
 * decrypt stays as it is, for a decryptor of the application. {@link CipherCheck} judges it later. Thread-safe.
 */
final class Secrets {
    static final String MASK = "******";
    private static final String SETTING = "canvass.config.decrypt";
    private static final String CLOUDS_SETTING = "spring.cloud.decrypt-environment-post-processor.enabled";
    private static final String CLOUDS_DECRYPTOR =
            "org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor";
    private static final String OWN = ". If the application decrypts such values itself, set " + SETTING + "=false";
    private static final String PREFIX = "{cipher}";
    private static final String LIBRARY = "org.springframework.security.crypto.encrypt.Encryptors";
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}]{4,}");
    /** Spring resolves a placeholder or an expression also inside a secret, and quotes it if that fails. */
    private static final Pattern EXPRESSION = Pattern.compile("(?<=[$#]\\{)[^}]+");

    private final Optional<Decryptor> decryptor;
    private final String withoutDecryptor;
    private final boolean byCloud;
    private final boolean mustBeDecrypted;
    /** The results for the published and the latest documents, by encrypted text. */
    private final Map<String, String> plain = new HashMap<>();
    private final Map<String, String> failures = new HashMap<>();
    private boolean decryptedAny;

    Secrets(Binder binder) {
        boolean cloudEnabled = binder.bind(CLOUDS_SETTING, Boolean.class).orElseGet(() -> true);
        byCloud = cloudEnabled && ClassUtils.isPresent(CLOUDS_DECRYPTOR, Secrets.class.getClassLoader());
        mustBeDecrypted = byCloud || binder.bind(SETTING, Boolean.class).orElseGet(() -> true);
        // An application that has turned off Spring Cloud's decryption has its own.
        boolean enabled = binder.bind(SETTING, Boolean.class).orElseGet(() -> cloudEnabled);
        boolean present = ClassUtils.isPresent(LIBRARY, Secrets.class.getClassLoader());
        decryptor = enabled && present ? Optional.of(new Decryptor(binder)).filter(Decryptor::hasKey)
                : Optional.empty();
        withoutDecryptor = !enabled ? "Set " + SETTING + "=true"
                : present ? "Set encrypt.key or encrypt.key-store.* outside the store" : "Add spring-security-crypto";
    }

    /** A value in quotes counts too, because it would be as wrong to use it as it is. */
    static boolean isEncrypted(@Nullable Object value) {
        return value instanceof String text
                && (text.startsWith(PREFIX) || text.startsWith("'" + PREFIX) || text.startsWith("\"" + PREFIX));
    }

    static boolean hasPlaceholder(String secret) {
        return secret.contains("${") && secret.indexOf("${") < secret.lastIndexOf('}');
    }

    /** Whether Spring Cloud decrypts at startup what the starter has left. */
    boolean byCloud() {
        return byCloud;
    }

    /** False if the application has turned decryption off, and so accepts the encrypted text. */
    boolean mustBeDecrypted() {
        return mustBeDecrypted;
    }

    boolean hasKey() {
        return decryptor.isPresent();
    }

    /** Whether the key has decrypted any value. */
    synchronized boolean hasDecrypted() {
        return decryptedAny;
    }

    /** Why this value is still encrypted, and what to do. */
    synchronized String reason(String encrypted) {
        return encrypted.startsWith(PREFIX) ? failures.getOrDefault(encrypted, withoutDecryptor + OWN)
                : "Remove the quotes around it. Only YAML needs a pair";
    }

    /** @param order the first location has the highest precedence */
    synchronized Map<Location, Content> decrypt(
            List<Location> order, Map<Location, Content> contents, Map<Location, Content> published) {
        Set<String> used = encrypted(Stream.concat(contents.values().stream(), published.values().stream()));
        // A start parses several revisions, and may go back to any of them.
        if (!published.isEmpty()) {
            plain.keySet().retainAll(used);
            failures.keySet().retainAll(used);
        }
        if (used.isEmpty()) {
            return contents;
        }
        Map<String, Document> winners = Content.winners(order, contents);
        Map<Location, Content> decrypted = new HashMap<>(contents);
        decrypted.replaceAll((location, content) -> content.map(document -> decrypt(document, winners)));
        return decrypted;
    }

    private static Set<String> encrypted(Stream<Content> contents) {
        return contents.flatMap(content -> content.documents().stream())
                .flatMap(document -> document.encrypted().values().stream()).collect(Collectors.toSet());
    }

    /** Forgets the secrets of a proposal. */
    synchronized void keepOnly(Map<Location, Content> published) {
        plain.keySet().retainAll(encrypted(published.values().stream()));
    }

    private Document decrypt(Document document, Map<String, Document> winners) {
        Map<String, String> values = new HashMap<>();
        document.encrypted().forEach((name, text) -> decrypt(text)
                // In an outranked list, an undecryptable value becomes empty. Spring Cloud would fail on it, or copy
                // the list above all other sources.
                .or(() -> Optional.of("").filter(empty -> isInOutrankedList(name, document, winners)))
                .ifPresent(value -> values.put(name, value)));
        return document.with(values);
    }

    private static boolean isInOutrankedList(String name, Document document, Map<String, Document> winners) {
        String group = Document.group(name);
        Document winner = winners.getOrDefault(group, document);
        return Document.isInList(name) && !winner.equals(document)
                && Stream.of(winner.names()).anyMatch(other -> Document.replaces(other, group));
    }

    private Optional<String> decrypt(String text) {
        if (!hasKey() || !text.startsWith(PREFIX)) {
            return Optional.empty();
        }
        if (!plain.containsKey(text)) {
            Trial.current().ifPresent(Trial::decrypt);
            try {
                String secret = decryptor.orElseThrow().decrypt(text.substring(PREFIX.length()));
                if (hasPlaceholder(secret)) {
                    failures.put(text, "Spring would replace the ${...} in the secret. Choose a secret without it");
                    return Optional.empty();
                }
                plain.put(text, secret);
            } catch (IllegalArgumentException e) {
                failures.put(text, e.getMessage() + OWN);
                return Optional.empty();
            }
        }
        decryptedAny |= Trial.current().isEmpty();
        return Optional.ofNullable(plain.get(text));
    }

    /** A converter may quote only a part of a value, or drop its spaces, or change its case. */
    synchronized boolean isIn(@Nullable Object message) {
        String text = squeeze(Objects.toString(message, ""));
        return plain.values().stream()
                .flatMap(secret -> Stream.concat(
                        Stream.of(secret), WORD.matcher(secret).results().map(MatchResult::group)))
                .map(Secrets::squeeze).anyMatch(part -> !part.isEmpty() && text.contains(part));
    }

    private static String squeeze(String text) {
        return StringUtils.trimAllWhitespace(text).toLowerCase(Locale.ROOT);
    }

    /**
     * Replaces each secret that the text has as a whole. Secrets of fewer than four characters are skipped, because
     * they would match by chance.
     */
    synchronized String mask(String text) {
        List<String> longestFirst = plain.values().stream().map(String::strip)
                .flatMap(secret -> Stream.concat(
                        Stream.of(secret), EXPRESSION.matcher(secret).results().map(MatchResult::group)))
                .filter(part -> part.length() >= 4)
                .sorted(Comparator.comparingInt(String::length).reversed()).toList();
        String masked = text;
        for (String part : longestFirst) {
            masked = masked.replaceAll("(?<![\\p{L}\\p{N}])" + Pattern.quote(part) + "(?![\\p{L}\\p{N}])", MASK);
        }
        return masked;
    }

    boolean areQuotedBy(Throwable failure) {
        return Messages.causes(failure).anyMatch(cause -> isIn(cause instanceof BindException binding
                ? Optional.ofNullable(binding.getProperty()).map(ConfigurationProperty::getValue).orElse("")
                : cause.getMessage()));
    }

    /** The messages of all causes. One with a secret is left out whole, because a gap in it could reveal the secret. */
    String describe(Throwable failure) {
        return Messages.causes(failure).map(this::message).map(Messages::oneLine).distinct()
                .collect(Collectors.joining(": "));
    }

    private String message(Throwable cause) {
        String text = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        if (cause instanceof InvalidConfigException || cause instanceof BindException || !isIn(text)) {
            return text;
        }
        if (cause instanceof BeanCreationException creation) {
            InjectionPoint point =
                    cause instanceof UnsatisfiedDependencyException injection ? injection.getInjectionPoint() : null;
            return "Cannot create the bean " + creation.getBeanName() + (point == null ? "" : ", at its " + point);
        }
        return cause.getClass().getName() + " (its message may quote an encrypted value)";
    }

    void logError(Log log, String text, Throwable failure) {
        if (areQuotedBy(failure)) {
            log.error(text + ". " + describe(failure));
        } else {
            log.error(text, failure);
        }
    }
}
