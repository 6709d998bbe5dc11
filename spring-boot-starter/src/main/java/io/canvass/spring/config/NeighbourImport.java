package io.canvass.spring.config;

import java.util.List;

import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.core.PriorityOrdered;

/**
 * Connects an {@link ImportWalk} to Spring Boot. It takes every location of a stored file, so that no other resolver
 * opens a local file or a server for it.
 */
final class NeighbourImport implements ConfigDataLocationResolver<ImportWalk.StoredFile>,
        ConfigDataLoader<ImportWalk.StoredFile>, PriorityOrdered {
    /** The prefix of the walk's first locations, and the property whose value is the walk. */
    static final String NAME = "canvass-neighbours";

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return context.getParent() instanceof ImportWalk.StoredFile || location.hasPrefix(NAME + ":");
    }

    @Override
    public List<ImportWalk.StoredFile> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return context.getParent() instanceof ImportWalk.StoredFile importer
                ? importer.resolve(location, "") : roots(context, location).plain();
    }

    @Override
    public List<ImportWalk.StoredFile> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        return context.getParent() instanceof ImportWalk.StoredFile importer
                ? profiles.getAccepted().stream().flatMap(name -> importer.resolve(location, "-" + name).stream())
                        .toList()
                : roots(context, location).ofProfiles();
    }

    private static ImportWalk.Roots roots(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return context.getBinder().bind(NAME, ImportWalk.class).get()
                .roots(Integer.parseInt(location.getNonPrefixedValue(NAME + ":")));
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, ImportWalk.StoredFile file) {
        return file.load();
    }
}
