package io.canvass.spring.internal;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.origin.Origin;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.util.StringUtils;

/**
 * Says why a trial start has failed. A message that may quote a secret is left out whole, because a gap in it could
 * reveal the secret. Thread-safe.
 */
final class TrialFailure {
    private static final int MAX_CAUSES = 100;
    private static final int MAX_CHARS = 500;
    private static final Pattern SENSITIVE_NAME = Pattern.compile("(?i)key$|passw|secret|token|credential");
    private static final Pattern URL_WITH_PASSWORD = Pattern.compile("(?i)://[^/]*@|[?&;]passw");
    private static final Pattern PLACEHOLDER = Pattern.compile("(?<=\\$\\{)[^:${}]+");
    /** A converter may quote only a part of a value. */
    private static final Pattern PART = Pattern.compile("[\\p{L}\\p{N}]{8,}");

    private final TrialFolders folders;
    private final List<ConfigurableEnvironment> environments = new CopyOnWriteArrayList<>();
    private final List<Predicate<String>> decrypted = new CopyOnWriteArrayList<>();

    TrialFailure(TrialFolders folders) {
        this.folders = folders;
    }

    void add(ConfigurableEnvironment environment) {
        environments.add(environment);
    }

    void hide(Predicate<String> quotesSecret) {
        decrypted.add(quotesSecret);
    }

    /** One line for the innermost bean that has failed, and one for each cause below it. */
    List<String> describe(Throwable failure) {
        List<String> secrets = secrets();
        List<String> lines = new ArrayList<>();
        for (Throwable cause : Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES)
                .toList()) {
            String message = Objects.requireNonNullElse(cause.getMessage(), "");
            if (cause instanceof BeanCreationException bean && bean.getBeanName() != null) {
                lines.clear();
                lines.add("Cannot create the bean " + bean.getBeanName());
                if (cause.getCause() != null) {
                    continue;
                }
            }
            if (cause instanceof BindException binding) {
                ConfigurationProperty property = binding.getProperty();
                Origin origin = Origin.from(property);
                lines.add("Cannot bind " + (property == null ? binding.getName() : property.getName())
                        + (origin == null ? "" : " (" + origin + ")"));
            } else if (quotesSecret(folders.withoutKeys(message), secrets)) {
                lines.add(cause.getClass().getSimpleName() + ", whose message may quote a secret");
            } else {
                lines.add(cause.getClass().getSimpleName() + (message.isEmpty() ? "" : ": ")
                        + StringUtils.truncate(message, MAX_CHARS));
            }
        }
        return lines;
    }

    private boolean quotesSecret(String message, List<String> secrets) {
        return secrets.stream().anyMatch(squeeze(message)::contains)
                || decrypted.stream().anyMatch(quotes -> quotes.test(message));
    }

    /**
     * The values that are mounted, have a sensitive name, or fill a placeholder of the files, directly or through other
     * placeholders.
     */
    private List<String> secrets() {
        List<Property> properties = properties();
        Set<String> placeholders = new HashSet<>();
        folders.contents().forEach(file -> placeholders.addAll(placeholders(new String(file, StandardCharsets.UTF_8))));
        List<String> values;
        do {
            values = properties.stream().filter(one -> one.isSensitive() || placeholders.contains(letters(one.name())))
                    .map(Property::value).toList();
        } while (placeholders.addAll(values.stream().flatMap(value -> placeholders(value).stream()).toList()));
        // A shorter value would match by chance.
        return values.stream()
                .flatMap(value ->
                        Stream.concat(Stream.of(value), PART.matcher(value).results().map(MatchResult::group)))
                .map(TrialFailure::squeeze).filter(value -> value.length() >= 4).toList();
    }

    private record Property(String name, String value, boolean isSensitive) {}

    private List<Property> properties() {
        List<Property> properties = new ArrayList<>();
        environments.stream().flatMap(environment -> environment.getPropertySources().stream()).forEach(source -> {
            // Spring Cloud keeps what it has decrypted in a source of this name.
            boolean all = source instanceof ConfigTreePropertySource || source.getName().equals("decrypted");
            if (source instanceof EnumerablePropertySource<?> listed) {
                for (String name : listed.getPropertyNames()) {
                    String value = value(source, name);
                    properties.add(new Property(name, value,
                            all || SENSITIVE_NAME.matcher(name).find() || URL_WITH_PASSWORD.matcher(value).find()));
                }
            }
        });
        return properties;
    }

    private static List<String> placeholders(String text) {
        return PLACEHOLDER.matcher(text).results().map(match -> letters(match.group()))
                .filter(name -> !name.equals("springapplicationname")).toList();
    }

    private static String value(PropertySource<?> source, String name) {
        try {
            return Objects.toString(source.getProperty(name), "");
        } catch (RuntimeException e) {
            // The application could not read this value either, so no message has it.
            return "";
        }
    }

    private static String letters(String name) {
        return squeeze(name).replaceAll("[^a-z0-9]", "");
    }

    private static String squeeze(String text) {
        return StringUtils.trimAllWhitespace(text).toLowerCase(Locale.ROOT);
    }
}
