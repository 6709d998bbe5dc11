package io.canvass.spring.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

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
import org.springframework.core.Ordered;

/**
 * Reserves the place of a location such as {@code canvass:app/} among the property sources. {@link ImportListener} reads the store
 * later, because Spring Boot has not read the profiles' files yet: https://github.com/spring-projects/spring-boot/issues/43514
 */
final class ConfigImport implements ConfigDataLocationResolver<ConfigImport.Resource>, ConfigDataLoader<ConfigImport.Resource>, Ordered {
    private static final ConfigData.Options OPTIONS =
            ConfigData.Options.of(ConfigData.Option.IGNORE_IMPORTS, ConfigData.Option.IGNORE_PROFILES);

    private final Map<String, PendingImport> places = new LinkedHashMap<>();
    private final EarlyValues early;

    ConfigImport(DeferredLogFactory logs) {
        this.early = new EarlyValues(logs.getLog(ConfigImport.class), places.values());
    }

    /** Only the first resolver sees every location. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        early.order().beforeImport(context.getBinder(), location);
        return location.hasPrefix(Location.SCHEME);
    }

    @Override
    public List<Resource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return group(location).map(entry -> new Resource(place(entry, ""), OPTIONS)).toList();
    }

    /** The file of each profile has its own place, as on disk. The locations of an {@code {application}} import share one. */
    @Override
    public List<Resource> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        early.profilesKnown(profiles.getAccepted(), context.getBinder());
        ConfigData.Options options = OPTIONS.with(ConfigData.Option.PROFILE_SPECIFIC);
        return profiles.getAccepted().stream()
                .flatMap(profile -> group(location)
                        .filter(entry -> Import.isFolder(entry) || Import.file(entry, "").isPresent())
                        .map(entry -> new Resource(place(entry, "-" + profile), options)))
                .toList();
    }

    /** A semicolon joins locations to a group, but it can also be a part of a key. */
    private static Stream<ConfigDataLocation> group(ConfigDataLocation location) {
        return Stream.of(location.toString().split(";(?=(optional:)?" + Location.SCHEME + ")", -1)).map(ConfigDataLocation::of);
    }

    private PendingImport place(ConfigDataLocation entry, String suffix) {
        Optional<Location> file = Import.file(entry, suffix);
        String identity = file.map(found -> found + " as " + found.format()).orElse(entry.getValue() + suffix);
        PendingImport place = places.computeIfAbsent(identity, name -> new PendingImport(name, file, suffix, early));
        place.add(entry);
        return place;
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, Resource resource) {
        return new ConfigData(List.of(resource.pending), source -> resource.options);
    }

    static final class Resource extends ConfigDataResource {
        private final PendingImport pending;
        private final ConfigData.Options options;

        Resource(PendingImport pending, ConfigData.Options options) {
            this.pending = pending;
            this.options = options;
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
            return pending.getName();
        }
    }
}
