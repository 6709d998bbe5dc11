package io.canvass.spring.config;

import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.canvass.spring.config.InvalidConfigException.Kind;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Judges the values that {@link Secrets} has left encrypted. Such a value does no harm if another source outranks it,
 * or if the application's own decryptor has replaced it. Only the complete environment shows that.
 */
record CipherCheck(Imports imports, ConfigurableEnvironment environment) {
    private static final String CLOUDS_COPY = "decrypted";

    private record Value(Location file, String name, String text) {}

    /** Spring Cloud would stop the start before {@link #atStartup}. Without a key, it may have another decryptor. */
    void beforeSpringCloud() {
        if (imports.secrets().hasKey() && imports.secrets().byCloud() && imports.offersEarlier()) {
            refusal(imports.visible()).ifPresent(this::goBack);
        }
    }

    /** @throws InvalidConfigException if a value in use is not decrypted, and there are no earlier values */
    void atStartup() {
        refusal(imports.visible()).ifPresent(this::goBack);
        requireDecrypted(imports.visible());
    }

    private void goBack(InvalidConfigException reason) {
        Iterator<Imports.Earlier> earlier = imports.takeEarlier().orElseGet(Collections::emptyIterator);
        ConfigurationPropertyCaching.get(environment).disable();
        Sources sources = new Sources(imports, environment);
        while (earlier.hasNext()) {
            Imports.Earlier values = earlier.next();
            if (sources.extend(values.contents()) && allowsStart(values.contents())) {
                imports.goBack(values);
                imports.offerEarlier(earlier);
                imports.logLevels().apply(imports.logLevels().bind(environment));
                // The import's log holds its messages until logging is configured.
                imports.activation().sources().stream().filter(PendingImport.class::isInstance).findFirst()
                        .ifPresent(place -> ((PendingImport) place).getSource().log().warn("Going back to "
                                + values.name() + " of the configuration " + imports.entries() + ". "
                                + reason.getMessage()));
                return;
            }
        }
    }

    /** Whether a start can go back to these values. The environment must have their sources. */
    boolean allowsStart(Map<Location, Content> contents) {
        return refusal(contents).isEmpty() && hidden(imports.visible(), contents).isEmpty();
    }

    /** @throws InvalidConfigException if a value is in use that nothing decrypts */
    void requireDecrypted(Map<Location, Content> contents) {
        refusal(contents).ifPresent(reason -> {
            throw reason;
        });
    }

    /** @throws InvalidConfigException if another decryptor's copy of a value, or of its list, would hide the change */
    void requireNotCopied(Map<Location, Content> applied, Map<Location, Content> next) {
        hidden(applied, next).ifPresent(value -> {
            throw new InvalidConfigException(value.file(), "has " + value.name()
                    + ", which another library decrypts only at startup. Restart the application to change it"
                    + (Document.isInList(value.name()) ? " or its list" : ""), Kind.NEEDS_RESTART, value.name());
        });
    }

    private Optional<Value> hidden(Map<Location, Content> applied, Map<Location, Content> next) {
        return encrypted(applied).stream().filter(value -> {
            String group = Document.group(value.name());
            return source(value).filter(this::isCopy).isPresent()
                    && !values(applied, group).equals(values(next, group));
        }).findFirst();
    }

    /** The store's winning values of one property or list. */
    private Map<String, Object> values(Map<Location, Content> contents, String group) {
        Map<String, Object> values = new HashMap<>();
        for (Document document : Content.ranked(imports.order(), contents)) {
            List<String> own = Stream.of(document.names()).filter(name -> Document.group(name).equals(group)).toList();
            own.forEach(name -> values.putIfAbsent(name, Content.comparable(document.value(name))));
            if (own.stream().anyMatch(name -> Document.replaces(name, group))) {
                break;
            }
        }
        return values;
    }

    private Optional<InvalidConfigException> refusal(Map<Location, Content> contents) {
        List<Value> unread = !imports.secrets().mustBeDecrypted() ? List.of()
                : imports.with(contents, () -> encrypted(contents).stream().filter(this::isUnread).toList());
        List<String> others = unread.stream().skip(1).map(Value::name).toList();
        return unread.stream().findFirst().map(first -> new InvalidConfigException(first.file(),
                "has a {cipher} value that cannot be decrypted: " + first.name() + ". "
                        + imports.secrets().reason(first.text()) + (others.isEmpty() ? "" : ". Also check " + others),
                Kind.SECRET, first.name()));
    }

    private List<Value> encrypted(Map<Location, Content> contents) {
        return Content.ranked(imports.order(), contents).stream().flatMap(document -> document.encrypted().entrySet()
                .stream().map(value -> new Value(document.file(), value.getKey(), value.getValue()))).toList();
    }

    private boolean isUnread(Value value) {
        try {
            return source(value).filter(source -> {
                String text = String.valueOf(source.getProperty(value.name()));
                // Spring Cloud decrypts a secret with a placeholder too, and can be set to empty a damaged one.
                return text.equals(value.text())
                        || (source.getName().equals(CLOUDS_COPY) && (text.isEmpty() || Secrets.hasPlaceholder(text)));
            }).isPresent();
        } catch (RuntimeException e) {
            // A decryptor that wraps the source has failed too.
            return true;
        }
    }

    /** The first source that has the property or its list. */
    private Optional<PropertySource<?>> source(Value value) {
        String group = Document.group(value.name());
        return environment.getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .filter(source -> source.containsProperty(value.name()) || hasGroup(source, group)).findFirst();
    }

    private static boolean hasGroup(PropertySource<?> source, String group) {
        return source instanceof EnumerablePropertySource<?> listed && Stream.of(listed.getPropertyNames())
                .map(name -> source instanceof SystemEnvironmentPropertySource
                        ? name.replaceAll("_(\\d+)(?=_|$)", "[$1]").replace('_', '.') : name)
                .anyMatch(name -> Document.replaces(name, group));
    }

    /** A decryptor adds its source after the store was read. */
    private boolean isCopy(PropertySource<?> source) {
        return source.getName().equals(CLOUDS_COPY)
                || (!source.getName().startsWith(Location.SCHEME) && !imports.activation().sources().contains(source));
    }
}
