package io.canvass.spring.config;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Entry;
import io.canvass.client.KeyRange;
import io.canvass.client.ReadOption;
import io.canvass.client.RevisionCompactedException;
import io.canvass.client.UnavailableException;
import io.canvass.spring.CanvassProperties;
import io.canvass.spring.config.Imports.Provenance;
import io.canvass.spring.internal.TrialStart;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.properties.bind.Binder;

/** Reads the imports at startup: from the store, its history, the fallback copy or a trial's folders. */
final class ImportReader {
    private static final String FROM_HISTORY = "canvass.config.start-from-history";
    private static final int MAX_ATTEMPTS = 10;
    private static final int MAX_EARLIER_VERSIONS = 100;

    private final Binder binder;
    private final Activation activation;
    private final Log log;
    private final CanvassProperties settings;
    private final Fallback fallback;
    private final Neighbours neighbours;
    private final Secrets secrets;
    private int versionsRead;

    ImportReader(Binder binder, Activation activation, Log log) {
        this.binder = binder;
        this.activation = activation;
        this.log = log;
        this.settings = binder.bindOrCreate("canvass", CanvassProperties.class);
        this.fallback = new Fallback(binder, activation, settings.nodes());
        this.neighbours = new Neighbours(binder, activation);
        this.secrets = new Secrets(binder);
    }

    static boolean isEnabled(Binder binder) {
        return binder.bind("canvass.enabled", Boolean.class).orElseGet(() -> true);
    }

    Imports read(List<ConfigDataLocation> entries) {
        List<Import> imports = entries.stream().map(entry -> Import.of(entry, binder, activation.profiles())).toList();
        if (TrialStart.current().isPresent()) {
            return fromFolders(TrialStart.current().orElseThrow(), imports);
        }
        if (settings.nodes().isEmpty() && entries.stream().allMatch(ConfigDataLocation::isOptional)) {
            log.info("canvass.nodes is not set. The configuration " + imports + " is loaded when the client has started");
            return create(imports, Provenance.Kind.NOTHING, new Snapshot(Optional.empty(), Map.of()));
        }
        try (CanvassClient client = settings.clientBuilder(binder).build()) {
            return withStore(client, imports);
        } catch (CanvassException e) {
            boolean temporary = e instanceof UnavailableException || e.type().equals("cluster-changed");
            if (!temporary || e.type().equals("untrusted-certificate")) {
                throw new IllegalStateException("Could not import the configuration " + imports + " (spring.config.import). "
                        + e.getMessage() + (e.type().equals("forbidden") ? " Check the rights of canvass.token." : ""), e);
            }
            return withoutStore(imports, e);
        }
    }

    /** A trial must judge the proposed files, so it has no history and no fallback copy. */
    private Imports fromFolders(TrialStart trial, List<Import> imports) {
        trial.hide(secrets::isIn);
        Function<Location, Map<String, String>> reader = location -> location.withoutState(
                trial.read(location.key(), location::contains).entrySet().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, file -> location.decode(file.getValue()))));
        Snapshot own = new Snapshot(Optional.empty(),
                Imports.locations(imports).stream().collect(Collectors.toMap(location -> location, reader)));
        return create(imports, Provenance.Kind.STORE, neighbours.complete(imports, own, reader));
    }

    private Imports withStore(CanvassClient client, List<Import> imports) {
        Feed.Revision current = readStore(client, imports);
        Snapshot snapshot = current.snapshot();
        if (fallback.inPlaceOf(snapshot, imports).isPresent()) {
            log.warn("Starting with the fallback copy of the configuration " + imports + ". " + Fallback.EMPTY_CLUSTER);
            return create(imports, Provenance.Kind.FALLBACK_COPY, readCopy(imports));
        }
        Optional<Imports> saved = completeCopy(imports, snapshot.cluster());
        // Off by default, because a new version of the application with stricter classes would start on old values.
        boolean fromHistory = binder.bind(FROM_HISTORY, Boolean.class).orElseGet(() -> false);
        Imports read;
        try {
            if (saved.isPresent()) {
                // Throws if an instance that runs with the fallback copy would refuse this snapshot.
                var unused = saved.get().parse(snapshot);
            }
            read = create(imports, Provenance.Kind.STORE, snapshot);
        } catch (InvalidConfigException e) {
            // The files may have had an unsupported property for long, so the last revision without it may be ancient.
            Optional<Feed.Revision> valid = Optional.of(current)
                    .filter(now -> fromHistory || e.kind() != InvalidConfigException.Kind.UNSUPPORTED)
                    .flatMap(now -> lastValid(client, imports, now))
                    .filter(found -> !found.snapshot().texts().equals(readCopy(imports).texts()));
            Imports earlier = valid.map(found -> parse(imports, Provenance.Kind.HISTORY, found.snapshot()))
                    .or(() -> saved).orElseThrow(() -> e);
            log.warn("Starting with " + valid.map(found -> "revision " + found.number()).orElse("the fallback copy")
                    + " of the configuration " + imports + ". " + e.getMessage());
            valid.ifPresent(found -> earlier.offerEarlier(before(found, imports, snapshot, saved).iterator()));
            return warnOfIgnored(earlier);
        }
        imports.forEach(entry -> report(entry, read, snapshot));
        new FolderAdvice(client, binder, read, snapshot).warnings().forEach(log::warn);
        if (fromHistory) {
            offer(read, before(current, imports, snapshot, saved));
        } else if (saved.isPresent() && !readCopy(imports).texts().equals(snapshot.texts())) {
            offer(read, saved.stream().map(ImportReader::asEarlier));
        }
        return read;
    }

    /**
     * Offers earlier values to {@link HistoryCheck}. Switches to them at once if a log level is invalid, which would
     * stop the start before that check runs.
     */
    private void offer(Imports read, Stream<Imports.Earlier> newestFirst) {
        Iterator<Imports.Earlier> usable =
                newestFirst.filter(values -> read.with(values.contents(), () -> LogLevels.areValid(read))).iterator();
        if (!LogLevels.areValid(read) && usable.hasNext()) {
            Imports.Earlier values = usable.next();
            read.goBack(values);
            log.warn("Starting with " + values.name() + " of the configuration " + read.entries()
                    + ", because the current revision has an invalid log level");
        }
        read.offerEarlier(usable);
    }

    private static Imports.Earlier asEarlier(Imports copy) {
        return new Imports.Earlier("the fallback copy", Provenance.Kind.FALLBACK_COPY, copy.visible());
    }

    /**
     * The newest revision before a file became malformed. All locations go back together, because running instances
     * have stayed at that revision too. A deleted or emptied import is not brought back.
     */
    private Optional<Feed.Revision> lastValid(CanvassClient client, List<Import> imports, Feed.Revision current) {
        Snapshot now = current.snapshot();
        if (imports.stream().anyMatch(entry -> entry.isMissingIn(now)) || tryParse(imports, now).isPresent()) {
            return Optional.empty();
        }
        return lastValidBefore(client, imports, current, now);
    }

    /**
     * The revisions before this one, and then the fallback copy. Each is read only when {@link HistoryCheck} asks for
     * it.
     */
    private Stream<Imports.Earlier> before(
            Feed.Revision start, List<Import> imports, Snapshot now, Optional<Imports> saved) {
        Stream<Imports.Earlier> history = Stream.iterate(Optional.of(start), Optional::isPresent, later -> {
            try (CanvassClient client = settings.clientBuilder(binder).build()) {
                return lastValidBefore(client, imports, later.orElseThrow(), now);
            }
        }).skip(1).map(Optional::orElseThrow).map(found -> new Imports.Earlier(
                "revision " + found.number(), Provenance.Kind.HISTORY,
                parse(imports, Provenance.Kind.HISTORY, found.snapshot()).visible()));
        return Stream.concat(history, saved.stream().map(ImportReader::asEarlier));
    }

    private Optional<Feed.Revision> lastValidBefore(
            CanvassClient client, List<Import> imports, Feed.Revision later, Snapshot now) {
        try {
            Feed.Revision revision = later;
            while (revision.number() > 0 && versionsRead++ < MAX_EARLIER_VERSIONS) {
                revision = readAt(client, imports, beforeLastSuspect(client, imports, revision));
                Snapshot then = revision.snapshot();
                List<Import> changed = imports.stream().filter(entry -> !entry.entry().isOptional()
                        && entry.locations().stream().anyMatch(file -> !then.of(file).equals(now.of(file)))).toList();
                if (tryParse(imports, then).filter(LogLevels::areValid)
                        .filter(read -> changed.stream().noneMatch(entry -> entry.isEmptyIn(read.visible())))
                        .isPresent()) {
                    return then.isEmpty() ? Optional.empty() : Optional.of(revision);
                }
            }
        } catch (CanvassException e) {
            log.warn("Could not read an earlier version of the configuration " + imports + ". " + e.getMessage());
        }
        return Optional.empty();
    }

    /**
     * The revision before the last write of a malformed file, or else of any file. If the snapshot parses, writes of
     * single keys count too.
     */
    private long beforeLastSuspect(CanvassClient client, List<Import> imports, Feed.Revision revision) {
        List<Location> files = revision.snapshot().texts().keySet().stream()
                .filter(location -> location.format() != Location.Format.KEYS).toList();
        List<Location> malformed = files.stream().filter(file -> isMalformed(file, revision.snapshot())).toList();
        ReadOption[] last = {ReadOption.before(revision.number() + 1), ReadOption.limit(1)};
        LongStream ofFiles = (malformed.isEmpty() ? files : malformed).stream()
                .flatMap(file -> client.history(file.key(), last).stream()).mapToLong(version -> version.revision());
        boolean parses = tryParse(imports, revision.snapshot()).isPresent();
        LongStream ofKeys = revision.snapshot().texts().keySet().stream()
                .filter(location -> parses && !files.contains(location))
                .flatMap(prefix -> prefix.read(client, ReadOption.atRevision(revision.number())).stream()
                        .filter(entry -> revision.snapshot().of(prefix).containsKey(entry.key())))
                .mapToLong(Entry::revision);
        return LongStream.concat(ofFiles, ofKeys).max().orElse(1) - 1;
    }

    private static boolean isMalformed(Location file, Snapshot snapshot) {
        try {
            var unused = Content.parse(file, snapshot.of(file));
            return false;
        } catch (InvalidConfigException e) {
            return true;
        }
    }

    private Optional<Imports> tryParse(List<Import> imports, Snapshot snapshot) {
        try {
            return Optional.of(parse(imports, Provenance.Kind.HISTORY, snapshot));
        } catch (InvalidConfigException e) {
            return Optional.empty();
        }
    }

    /** @param cluster the cluster that has answered, which the client must use too */
    private Optional<Imports> completeCopy(List<Import> imports, Optional<String> cluster) {
        Snapshot copy = new Snapshot(cluster, readCopy(imports).texts());
        try {
            return copy.texts().keySet().containsAll(Imports.locations(imports))
                    ? Optional.of(parse(imports, Provenance.Kind.FALLBACK_COPY, copy)) : Optional.empty();
        } catch (InvalidConfigException e) {
            return Optional.empty();
        }
    }

    private Snapshot readCopy(List<Import> imports) {
        return neighbours.complete(imports, fallback.read(imports), fallback::texts);
    }

    /** Reads all locations at one revision, because a bean may keep its first values permanently. */
    private Feed.Revision readStore(CanvassClient client, List<Import> imports) {
        for (int attempt = 1; ; attempt++) {
            try {
                return readAt(client, imports, currentRevision(client, Imports.locations(imports).get(0).key()));
            } catch (RevisionCompactedException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private Feed.Revision readAt(CanvassClient client, List<Import> imports, long revision) {
        Map<Location, Map<String, String>> texts = new HashMap<>();
        Imports.locations(imports).forEach(location -> texts.put(location, location.textsAt(client, revision)));
        return new Feed.Revision(revision, neighbours.complete(
                imports, new Snapshot(client.clusterId(), texts), file -> file.textsAt(client, revision)));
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
        Snapshot copy = readCopy(imports);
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
        Provenance provenance = new Provenance(kind, settings.nodes(), snapshot.cluster());
        Imports imports = new Imports(entries, activation, provenance, neighbours, secrets);
        imports.publish(imports.parse(snapshot));
        return imports;
    }

    private Imports warnOfIgnored(Imports imports) {
        imports.warnings().forEach(log::warn);
        return imports;
    }

    private void report(Import entry, Imports imports, Snapshot snapshot) {
        Map<Location, Content> files = Content.byFile(entry.locations(), imports.visible());
        List<String> found = Stream.concat(entry.locations().stream(), files.keySet().stream()).distinct()
                .filter(location -> !snapshot.of(location).isEmpty())
                .map(file -> file + " (" + files.getOrDefault(file, Content.EMPTY).propertyCount() + " properties)")
                .toList();
        if (!found.isEmpty() && !entry.entry().isOptional() && entry.isEmptyIn(imports.visible())) {
            log.warn("The configuration " + entry + " has no properties in " + settings.nodes());
        } else if (!found.isEmpty()) {
            log.info("Imported " + String.join(", ", found) + " from " + settings.nodes());
        } else {
            log.info("The configuration " + entry + " has no keys in " + settings.nodes());
        }
    }
}
