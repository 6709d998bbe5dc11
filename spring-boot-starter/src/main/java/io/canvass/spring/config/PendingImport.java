package io.canvass.spring.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.impl.NoOpLog;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.PropertySource;

/**
 * The place of an import until it is read. If a later import needs a value that no other source has, this source reads the store with
 * the settings that are known so far, and {@link #checkAnswers} later verifies that the value was right.
 */
final class PendingImport extends PropertySource<ConfigDataLocation> {
    /** Spring Boot asks every source for these. */
    private static final Pattern NEVER_ANSWERED = Pattern.compile("canvass\\b|spring\\.(config|profiles|main|application|output)\\b");
    private static final AtomicLong NUMBERS = new AtomicLong();

    private final Binder binder;
    private final List<String> profiles;
    private final Log log;
    private final Map<String, Optional<Object>> answers = new HashMap<>();
    private @Nullable Imports early;
    private boolean silent;

    PendingImport(ConfigDataLocation entry, Binder binder, List<String> profiles, Log log) {
        // Several files may have the same import. Each needs its own place, so that the highest one can be filled.
        super(entry.getValue() + " (pending " + NUMBERS.incrementAndGet() + ")", entry);
        this.binder = binder;
        this.profiles = profiles;
        this.log = log;
    }

    /** Holds its messages until logging is configured. */
    Log log() {
        return log;
    }

    void stopAnswering() {
        silent = true;
    }

    @Override
    public @Nullable Object getProperty(String property) {
        if (silent || NEVER_ANSWERED.matcher(property).lookingAt()
                || binder.bind(ConfigurationPropertyName.adapt(property, '.').toString(), String.class).isBound()) {
            return null;
        }
        if (early == null) {
            early = readEarly();
        }
        Optional<Object> answer = lookUp(early, property);
        answers.put(property, answer);
        return answer.orElse(null);
    }

    private Imports readEarly() {
        try {
            return ImportReader.isEnabled(binder)
                    ? new ImportReader(binder, new Activation(profiles, CloudPlatform.NONE), new NoOpLog()).read(List.of(source))
                    : Imports.none();
        } catch (RuntimeException e) {
            // The final settings may work. If they do not, the real import reports the failure.
            return Imports.none();
        }
    }

    private Optional<Object> lookUp(Imports imports, String property) {
        return imports.entries().stream()
                .filter(entry -> entry.entry().equals(source))
                .flatMap(entry -> entry.locations().stream())
                .flatMap(location -> Optional.ofNullable(imports.content(location).value(property)).stream())
                .findFirst();
    }

    void checkAnswers(Imports imports) {
        answers.forEach((property, answer) -> {
            if (!Objects.equals(answer, lookUp(imports, property))) {
                throw new InvalidConfigException(source, "has the property " + property + ", which was needed before the final value of"
                        + " canvass.nodes was known. Set canvass.nodes in the file that has the import, or as an environment variable");
            }
        });
    }
}
