package io.canvass.spring.config;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.client.UnavailableException;
import io.canvass.spring.CanvassProperties;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;

/** Resolves and loads locations such as {@code canvass:app/}. */
final class ConfigImport implements ConfigDataLocationResolver<ConfigImport.Prefix>, ConfigDataLoader<ConfigImport.Prefix> {
    private static final String SCHEME = "canvass:";

    private final Log log;

    ConfigImport(DeferredLogFactory logs) {
        this.log = logs.getLog(ConfigImport.class);
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(SCHEME);
    }

    /**
     * Resolves nothing, because profile-specific settings are not available yet. {@link #resolveProfileSpecific} does the work.
     */
    @Override
    public List<Prefix> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<Prefix> resolveProfileSpecific(ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        String prefix = location.getNonPrefixedValue(SCHEME);
        if (!prefix.endsWith("/")) {
            throw new IllegalArgumentException(
                    "spring.config.import contains the invalid location \"" + location
                            + "\". The key prefix must end with a slash, as in canvass:app/");
        }
        return List.of(new Prefix(prefix, location.isOptional(), context.getBinder()));
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, Prefix prefix) throws IOException {
        // Register the source even if an optional import is empty, so that later changes can update it.
        return new ConfigData(
                List.of(new CanvassPropertySource(prefix.name, read(prefix))),
                ConfigData.Option.IGNORE_IMPORTS,
                ConfigData.Option.IGNORE_PROFILES);
    }

    private Map<String, String> read(Prefix prefix) throws IOException {
        CanvassProperties properties = prefix.binder.bindOrCreate("canvass", CanvassProperties.class);
        if (prefix.optional && properties.nodes().isEmpty()) {
            // A service connection will provide the node addresses later.
            return Map.of();
        }
        try (CanvassClient client = properties.clientBuilder(prefix.binder).build()) {
            return client.list(prefix.name).collect(Collectors.toMap(Entry::key, Entry::text));
        } catch (UnavailableException e) {
            if (e.type().equals("untrusted-certificate")) {
                throw e;
            }
            Optional<Map<String, String>> saved = new Fallback(prefix.binder, prefix.name).read();
            if (saved.isEmpty() && !prefix.optional) {
                throw new IllegalStateException("Could not import the configuration " + prefix + ". " + e.getMessage()
                        + " To start while Canvass is down, set " + Fallback.SETTING + " so that a copy is kept, or import optional:"
                        + prefix + ".", e);
            }
            log.warn("Starting " + (saved.isPresent() ? "with the fallback copy of " : "without ") + "the configuration "
                    + prefix + ". " + e.getMessage());
            return saved.orElse(Map.of());
        }
    }

    static final class Prefix extends ConfigDataResource {
        private final String name;
        private final boolean optional;
        private final Binder binder;

        Prefix(String name, boolean optional, Binder binder) {
            super(optional);
            this.name = name;
            this.optional = optional;
            this.binder = binder;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Prefix that && name.equals(that.name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }

        @Override
        public String toString() {
            return SCHEME + name;
        }
    }
}
