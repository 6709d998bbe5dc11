package io.canvass.spring.config;

import java.util.List;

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
import org.springframework.boot.logging.DeferredLogFactory;

/**
 * Reserves the place of a location such as {@code canvass:app/} among the property sources. {@link ImportListener} reads the store
 * later, because Spring Boot has not read the profiles' files yet: https://github.com/spring-projects/spring-boot/issues/43514
 */
final class ConfigImport implements ConfigDataLocationResolver<ConfigImport.Resource>, ConfigDataLoader<ConfigImport.Resource> {
    private final Log log;

    ConfigImport(DeferredLogFactory logs) {
        this.log = logs.getLog(ConfigImport.class);
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(Location.SCHEME);
    }

    /** Resolves nothing, because the profiles are not known yet. {@link #resolveProfileSpecific} does the work. */
    @Override
    public List<Resource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<Resource> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        return List.of(new Resource(new PendingImport(location, context.getBinder(), profiles.getAccepted(), log)));
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, Resource resource) {
        return new ConfigData(List.of(resource.pending), ConfigData.Option.IGNORE_IMPORTS, ConfigData.Option.IGNORE_PROFILES);
    }

    static final class Resource extends ConfigDataResource {
        private final PendingImport pending;

        Resource(PendingImport pending) {
            super(pending.getSource().isOptional());
            this.pending = pending;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Resource that && pending.equals(that.pending);
        }

        @Override
        public int hashCode() {
            return pending.hashCode();
        }

        @Override
        public String toString() {
            return pending.getSource().getValue();
        }
    }
}
