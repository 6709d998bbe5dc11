package io.canvass.spring.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.KeyRange;
import io.canvass.client.ReadOption;
import io.canvass.client.RevisionCompactedException;
import io.canvass.client.UnavailableException;
import io.canvass.spring.CanvassProperties;
import io.canvass.spring.config.Imports.Provenance;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.properties.bind.Binder;

/** Reads the imports at startup, from the store or from the fallback copy. */
final class ImportReader {
    private static final int MAX_ATTEMPTS = 10;

    private final Binder binder;
    private final Activation activation;
    private final Log log;
    private final CanvassProperties settings;
    private final Fallback fallback;

    ImportReader(Binder binder, Activation activation, Log log) {
        this.binder = binder;
        this.activation = activation;
        this.log = log;
        this.settings = binder.bindOrCreate("canvass", CanvassProperties.class);
        this.fallback = new Fallback(binder, activation, settings.nodes());
    }

    static boolean isEnabled(Binder binder) {
        return binder.bind("canvass.enabled", Boolean.class).orElseGet(() -> true);
    }

    Imports read(List<ConfigDataLocation> entries) {
        List<Import> imports = entries.stream().map(entry -> Import.of(entry, binder, activation.profiles())).toList();
        if (settings.nodes().isEmpty() && entries.stream().allMatch(ConfigDataLocation::isOptional)) {
            log.info("canvass.nodes is not set. The configuration " + imports + " is loaded when the client has started");
            return create(imports, Provenance.Kind.NOTHING, new Snapshot(Optional.empty(), Map.of()));
        }
        Snapshot snapshot;
        try (CanvassClient client = settings.clientBuilder(binder).build()) {
            snapshot = readStore(client, Imports.locations(imports));
        } catch (CanvassException e) {
            boolean temporary = e instanceof UnavailableException || e.type().equals("cluster-changed");
            if (!temporary || e.type().equals("untrusted-certificate")) {
                throw new IllegalStateException("Could not import the configuration " + imports + " (spring.config.import). "
                        + e.getMessage() + (e.type().equals("forbidden") ? " Check the rights of canvass.token." : ""), e);
            }
            return withoutStore(imports, e);
        }
        Optional<Snapshot> copy = fallback.inPlaceOf(snapshot, imports);
        if (copy.isPresent()) {
            log.warn("Starting with the fallback copy of the configuration " + imports + ". " + Fallback.EMPTY_CLUSTER);
            return create(imports, Provenance.Kind.FALLBACK_COPY, copy.get());
        }
        Optional<Imports> saved = completeCopy(imports, snapshot.cluster());
        if (saved.isPresent()) {
            try {
                // What an instance that runs with the copy would refuse.
                var unused = saved.get().parse(snapshot);
            } catch (InvalidConfigException e) {
                log.warn("Starting with the fallback copy of the configuration " + imports + ". " + e.getMessage());
                return warnOfIgnored(saved.get());
            }
        }
        Imports read = create(imports, Provenance.Kind.STORE, snapshot);
        imports.forEach(entry -> report(entry, read, snapshot));
        return read;
    }

    /** @param cluster the cluster that has answered, which the client must use too */
    private Optional<Imports> completeCopy(List<Import> imports, Optional<String> cluster) {
        Snapshot copy = new Snapshot(cluster, fallback.read(imports).texts());
        try {
            return copy.texts().keySet().containsAll(Imports.locations(imports))
                    ? Optional.of(parse(imports, Provenance.Kind.FALLBACK_COPY, copy)) : Optional.empty();
        } catch (InvalidConfigException e) {
            return Optional.empty();
        }
    }

    /** Reads all locations at one revision, because a bean may keep its first values permanently. */
    private static Snapshot readStore(CanvassClient client, List<Location> locations) {
        for (int attempt = 1; ; attempt++) {
            long revision = currentRevision(client, locations.get(0).key());
            Map<Location, Map<String, String>> texts = new HashMap<>();
            try {
                for (Location location : locations) {
                    texts.put(location, revision == 0
                            ? Map.of() : location.texts(location.read(client, ReadOption.atRevision(revision))));
                }
                return new Snapshot(client.clusterId(), texts);
            } catch (RevisionCompactedException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** @param key a key that the token may read */
    private static long currentRevision(CanvassClient client, String key) {
        try {
            return client.async().page(KeyRange.between(key, key + '\0'), Optional.empty(), ReadOption.keysOnly())
                    .join().revision();
        } catch (CompletionException e) {
            throw e.getCause() instanceof CanvassException reason ? reason : e;
        }
    }

    private Imports withoutStore(List<Import> imports, CanvassException failure) {
        Snapshot copy = fallback.read(imports);
        for (Import entry : imports) {
            boolean saved = copy.texts().keySet().containsAll(entry.locations());
            if (!saved && !entry.entry().isOptional()) {
                throw new IllegalStateException("Could not import the configuration " + entry + ". " + failure.getMessage()
                        + " To start while Canvass is down, set " + Fallback.SETTING + " so that a copy is kept, or import optional:"
                        + entry + ".", failure);
            }
            log.warn("Starting " + (saved ? "with the fallback copy of " : "without ") + "the configuration " + entry + ". "
                    + failure.getMessage());
        }
        return create(imports, copy.isEmpty() ? Provenance.Kind.NOTHING : Provenance.Kind.FALLBACK_COPY, copy);
    }

    private Imports create(List<Import> entries, Provenance.Kind kind, Snapshot snapshot) {
        return warnOfIgnored(parse(entries, kind, snapshot));
    }

    private Imports parse(List<Import> entries, Provenance.Kind kind, Snapshot snapshot) {
        Imports imports = new Imports(entries, activation, new Provenance(kind, settings.nodes(), snapshot.cluster()));
        imports.publish(imports.parse(snapshot));
        return imports;
    }

    private Imports warnOfIgnored(Imports imports) {
        imports.locations().forEach(location -> imports.content(location).warning(location).ifPresent(log::warn));
        return imports;
    }

    private void report(Import entry, Imports imports, Snapshot snapshot) {
        List<String> found = entry.locations().stream()
                .filter(location -> !snapshot.of(location).isEmpty())
                .map(location -> location + " (" + imports.content(location).propertyCount() + " properties)")
                .toList();
        if (!found.isEmpty() && !entry.entry().isOptional() && entry.isEmptyIn(imports.visible())) {
            log.warn("The configuration " + entry + " has no properties in " + settings.nodes());
        } else if (!found.isEmpty()) {
            log.info("Imported " + String.join(", ", found) + " from " + settings.nodes());
        } else if (entry.entry().isOptional()) {
            log.info("The configuration " + entry + " has no keys in " + settings.nodes());
        } else {
            log.warn("The configuration " + entry + " has no keys in " + settings.nodes() + ". Check spring.config.import");
        }
    }
}
