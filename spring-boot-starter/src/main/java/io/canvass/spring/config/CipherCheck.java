package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.canvass.spring.config.InvalidConfigException.Kind;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Judges the values that {@link Secrets} has left encrypted. Such a value does no harm if another source outranks it,
 * or if the application's own decryptor has replaced it. Only the complete environment shows that.
 *
 * <p>An application may also decrypt a value only when it uses it, and may call its own key {@code encrypt.key}. That
 * looks like a wrong key. So an application whose key has fitted no value starts, and is only warned.
 */
record CipherCheck(Imports imports, ConfigurableEnvironment environment) {
    private record Value(Location file, String name, String text) {}

    /**
     * Goes back to earlier values if the configured key does not fit a value that is in use.
     *
     * @throws InvalidConfigException if there are none
     */
    void atStartup() {
        if (imports.secrets().hasKey() && setting("encrypt.fail-on-error", imports.secrets().hasDecrypted())) {
            List<Value> unread = unread(imports.visible());
            if (!unread.isEmpty()) {
                goBack(refusal(unread));
            }
        }
    }

    private void goBack(InvalidConfigException reason) {
        Iterator<Imports.Earlier> earlier = imports.takeEarlier().filter(Iterator::hasNext).orElseThrow(() -> reason);
        Imports.Earlier values = earlier.next();
        ConfigurationPropertyCaching.get(environment).disable();
        requireNotCopied(imports.visible(), values.contents());
        if (!new Sources(imports, environment).extend(values.contents())) {
            throw reason;
        }
        imports.goBack(values);
        imports.offerEarlier(earlier);
        imports.logLevels().apply(imports.logLevels().bind(environment));
        LogFactory.getLog(CipherCheck.class).warn("Going back to " + values.name() + " of the configuration "
                + imports.entries() + ". " + reason.getMessage());
    }

    /** Names the values that the application has, and that nothing has decrypted. */
    Optional<String> problem() {
        return Optional.of(unread(imports.visible()))
                .filter(unread -> !unread.isEmpty() && setting(Secrets.SETTING, true))
                .map(unread -> refusal(unread).getMessage() + ". If the application decrypts such values itself, set "
                        + Secrets.SETTING + "=false");
    }

    private boolean setting(String name, boolean otherwise) {
        return Binder.get(environment).bind(name, Boolean.class).orElseGet(() -> otherwise);
    }

    /** @throws InvalidConfigException if the change brings a value into use that nothing decrypts */
    void requireDecrypted(Map<Location, Content> applied, Map<Location, Content> next) {
        Set<Value> before = Set.copyOf(unread(applied));
        List<Value> added = new ArrayList<>(unread(next));
        added.removeAll(before);
        if (!added.isEmpty() && (before.isEmpty() || imports.secrets().hasDecrypted())) {
            throw refusal(added);
        }
    }

    /** @throws InvalidConfigException if another decryptor's copy of a value, or of its list, would hide the change */
    void requireNotCopied(Map<Location, Content> applied, Map<Location, Content> next) {
        for (Value value : encrypted(applied)) {
            String group = Document.group(value.name());
            if (source(value).filter(this::isCopy).isPresent() && !values(applied, group).equals(values(next, group))) {
                throw new InvalidConfigException(value.file(), "has " + value.name()
                        + ", which another library decrypts only at startup. Restart the application to change it"
                        + (Document.isInList(value.name()) ? " or its list" : ""), Kind.NEEDS_RESTART, value.name());
            }
        }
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

    private InvalidConfigException refusal(List<Value> unread) {
        Value first = unread.get(0);
        List<String> others = unread.stream().skip(1).map(Value::name).toList();
        return new InvalidConfigException(first.file(), "has a {cipher} value that cannot be decrypted: " + first.name()
                + ". " + imports.secrets().reason(first.text()) + (others.isEmpty() ? "" : ". Also check " + others),
                Kind.SECRET, first.name());
    }

    private List<Value> encrypted(Map<Location, Content> contents) {
        return Content.ranked(imports.order(), contents).stream().flatMap(document -> document.encrypted().entrySet()
                .stream().map(value -> new Value(document.file(), value.getKey(), value.getValue()))).toList();
    }

    private List<Value> unread(Map<Location, Content> contents) {
        return imports.with(contents, () -> encrypted(contents).stream().filter(this::isUnread).toList());
    }

    private boolean isUnread(Value value) {
        try {
            // With encrypt.fail-on-error=false, Spring Cloud's copy of such a value is empty.
            return source(value).filter(source -> value.text().equals(source.getProperty(value.name()))
                    || (isCopy(source) && "".equals(source.getProperty(value.name())))).isPresent();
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
        return source.getName().equals("decrypted")
                || (!source.getName().startsWith(Location.SCHEME) && !imports.activation().sources().contains(source));
    }
}
