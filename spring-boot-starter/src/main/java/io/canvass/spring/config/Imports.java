package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;

/** The imports of one application, and the values that their property sources return. Thread-safe. */
final class Imports {
    static final String BEAN = "canvassImports";

    private final List<Import> imports;
    private final Activation activation;
    private volatile Provenance provenance;
    private final Neighbours neighbours;
    private final Secrets secrets;
    private final LogLevels logLevels = new LogLevels();
    private final Reads reads = new Reads();
    // Not static, because each application has its own. A value stays only for the length of a call.
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<Map<Location, Content>> candidate = new ThreadLocal<>();
    private volatile Map<Location, Content> current = Map.of();
    private volatile List<String> warnings = List.of();
    private final AtomicReference<Optional<Iterator<Earlier>>> earlier = new AtomicReference<>(Optional.empty());

    /** Values that a start can go back to, with their name for the log. */
    record Earlier(String name, Provenance.Kind kind, Map<Location, Content> contents) {}

    /** Where the values came from at startup. */
    record Provenance(Kind kind, List<String> nodes, Optional<String> cluster) {
        enum Kind { STORE, HISTORY, FALLBACK_COPY, NOTHING }
    }

    Imports(List<Import> imports, Activation activation, Provenance provenance, Neighbours neighbours,
            Secrets secrets) {
        this.imports = imports;
        this.activation = activation;
        this.provenance = provenance;
        this.neighbours = neighbours;
        this.secrets = secrets;
    }

    static Imports none() {
        Provenance provenance = new Provenance(Provenance.Kind.STORE, List.of(), Optional.empty());
        Activation activation = new Activation(List.of(), CloudPlatform.NONE, List.of());
        Binder empty = new Binder(List.of());
        return new Imports(List.of(), activation, provenance, new Neighbours(empty, activation), new Secrets(empty));
    }

    /** The context's imports. A context without any gets empty ones, which its beans share. */
    static Imports of(ConfigurableListableBeanFactory beans) {
        if (!beans.containsBean(BEAN)) {
            beans.registerSingleton(BEAN, none());
        }
        return beans.getBean(BEAN, Imports.class);
    }

    static List<Location> locations(List<Import> imports) {
        return imports.stream().flatMap(entry -> entry.locations().stream()).distinct().toList();
    }

    List<Location> locations() {
        return locations(imports);
    }

    List<Import> entries() {
        return imports;
    }

    Activation activation() {
        return activation;
    }

    /** The first location has the highest precedence. */
    List<Location> order() {
        return activation.order(imports);
    }

    Neighbours neighbours() {
        return neighbours;
    }

    Secrets secrets() {
        return secrets;
    }

    /** What the starter ignores in the snapshot that was parsed last. */
    List<String> warnings() {
        return warnings;
    }

    Provenance provenance() {
        return provenance;
    }

    void offerEarlier(Iterator<Earlier> newestFirst) {
        earlier.set(Optional.of(newestFirst));
    }

    boolean offersEarlier() {
        return earlier.get().isPresent();
    }

    /** Only for the start, before any bean has the values. */
    void goBack(Earlier values) {
        provenance = new Provenance(values.kind(), provenance.nodes(), provenance.cluster());
        publish(values.contents());
    }

    /** Present only once, and only if the start has something to go back to. */
    Optional<Iterator<Earlier>> takeEarlier() {
        return earlier.getAndSet(Optional.empty());
    }

    LogLevels logLevels() {
        return logLevels;
    }

    Reads reads() {
        return reads;
    }

    /** @throws InvalidConfigException if a file cannot be read, or a required import is missing or has been emptied */
    Map<Location, Content> parse(Snapshot snapshot) {
        for (Import entry : imports) {
            if (entry.isMissingIn(snapshot)) {
                throw new InvalidConfigException(entry, "was not found. The store has none of "
                        + entry.locations().stream().map(Location::key).toList()
                        + ". Correct the location, or import optional:" + entry,
                        InvalidConfigException.Kind.MISSING, "");
            }
        }
        List<String> ignored = new ArrayList<>();
        Map<Location, Content> next = neighbours.parse(imports, snapshot, ignored::add);
        for (Import entry : imports) {
            if (!entry.entry().isOptional() && entry.isEmptyIn(next) && !entry.isEmptyIn(current)) {
                throw new InvalidConfigException(
                        entry, "has no properties left. Restore them, or import optional:" + entry,
                        InvalidConfigException.Kind.MISSING, "");
            }
        }
        if (Trial.current().isEmpty()) {
            warnings = ignored;
        }
        return secrets.decrypt(order(), next, current);
    }

    /** The values that the calling thread sees. */
    Map<Location, Content> visible() {
        Map<Location, Content> own = candidate.get();
        return own != null ? own : current;
    }

    Content content(Location location) {
        return Objects.requireNonNull(visible().get(location));
    }

    /** Shows these values to all threads, for all locations at once. */
    void publish(Map<Location, Content> contents) {
        current = contents;
    }

    /** Shows these values to the calling thread only, while it does the work. */
    <T> T with(Map<Location, Content> contents, Supplier<T> work) {
        Map<Location, Content> outer = candidate.get();
        candidate.set(contents);
        try {
            return work.get();
        } finally {
            if (outer == null) {
                candidate.remove();
            } else {
                candidate.set(outer);
            }
        }
    }

    /** Shows the calling thread what all others see, while it does the work. */
    <T> T withPublished(Supplier<T> work) {
        Map<Location, Content> outer = candidate.get();
        if (outer == null) {
            return work.get();
        }
        candidate.remove();
        try {
            return work.get();
        } finally {
            candidate.set(outer);
        }
    }

    boolean isChecking() {
        return candidate.get() != null;
    }
}
