package io.canvass.kv.tools.keys.undo;

import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Entry;
import io.canvass.client.KeyRange;
import io.canvass.client.ReadOption;
import io.canvass.client.WriteOption;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.Arguments;
import io.canvass.kv.tools.cli.ClientFailures;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.core.Bytes;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The files that the last pushes of a folder have replaced. The writes of other keys can push these out of the history.
 *
 * <p>Each push has one leased key, named after its revision. The keys do not lie among the reports, because an
 * application that may read only its own file can read those.
 */
public final class KeptFiles {
    private static final int MAX_PUSHES = 10;
    private static final int MAX_BYTES = 1 << 20;

    private KeptFiles() {}

    private static String prefix(String folder) {
        return folder.substring(0, folder.length() - 1) + ".canvass-undo/";
    }

    /** Keeps the files that the push of this revision has replaced. A failure is a warning, as the push is stored. */
    public static void keep(CanvassClient client, String folder, long revision, List<Entry> replaced, Duration ttl,
            Consumer<String> notes) {
        String warning = "Warning: The replaced files are not kept in " + Printable.key(prefix(folder))
                + ", so this push can be undone only while the history lasts. ";
        if (replaced.stream().mapToLong(Entry::size).sum() > MAX_BYTES) {
            notes.accept(warning + "They take more than 1 MiB.");
            return;
        }
        ObjectNode json = ApiJson.object().put("format", 1).put("revision", revision);
        ArrayNode files = json.putArray("files");
        for (Entry file : replaced) {
            ApiJson.put(ApiJson.put(files.addObject(), "key", file.keyBytes()), "value", file.value())
                    .put("createRevision", file.createRevision()).put("revision", file.revision());
        }
        try {
            client.list(KeyRange.prefix(prefix(folder)), ReadOption.keysOnly())
                    .filter(old -> old.lease().isPresent())
                    .sorted(Comparator.comparingLong(Entry::revision).reversed()).skip(MAX_PUSHES - 1)
                    .forEach(old -> client.delete(old.keyBytes(), WriteOption.ifRevision(old.revision())));
            client.put(prefix(folder) + revision, json.toString(), WriteOption.ttl(ttl), WriteOption.ifAbsent());
        } catch (CanvassException e) {
            notes.accept(warning + ClientFailures.explain(e).getMessage());
        }
    }

    /**
     * The keys as they are without the pushes after a revision. Empty if no folder above them has kept such a push.
     *
     * @throws ToolException if a key was also written in another way
     */
    static Optional<Iterator<StoredValue>> at(Session session, KeySpan span, long revision, long currentRevision) {
        String start = Arguments.utf8(span.start().array()).orElse("");
        for (int slash = start.lastIndexOf('/'); slash >= 0; slash = start.lastIndexOf('/', slash - 1)) {
            NavigableMap<Long, List<StoredValue>> pushes = pushes(session, start.substring(0, slash + 1))
                    .subMap(revision, false, Math.max(revision, currentRevision), true);
            if (!pushes.isEmpty()) {
                return Optional.of(without(pushes, RangePages.at(session, span, currentRevision), span, revision));
            }
        }
        return Optional.empty();
    }

    private static Iterator<StoredValue> without(
            NavigableMap<Long, List<StoredValue>> pushes, Iterator<StoredValue> current, KeySpan span, long revision) {
        NavigableMap<Bytes, StoredValue> oldest = new TreeMap<>(Entries.ORDER);
        current.forEachRemaining(entry -> oldest.put(entry.key(), entry));
        pushes.reversed().values().stream().flatMap(List::stream).filter(file -> span.contains(file.key()))
                .forEach(file -> oldest.put(file.key(), file));
        oldest.values().removeIf(entry -> pushes.containsKey(entry.createRevision()));
        for (StoredValue entry : oldest.values()) {
            if (entry.modRevision() > revision && entry.lease() == 0) {
                throw new ToolException(ExitStatus.REFUSED, "The history is compacted, and no push has kept what "
                        + Printable.key(entry.key().array()) + " was before revision " + entry.modRevision()
                        + ". Nothing was changed. Use a later revision or --backup, or undo single keys.");
            }
        }
        return oldest.values().iterator();
    }

    /** The replaced files by the revision of their push. */
    private static NavigableMap<Long, List<StoredValue>> pushes(Session session, String folder) {
        NavigableMap<Long, List<StoredValue>> pushes = new TreeMap<>();
        try {
            RangePages.latest(session, KeySpan.prefix(Bytes.ofUtf8(prefix(folder)))).forEachRemaining(kept -> {
                JsonNode json = JsonMapper.shared().readTree(kept.value().array());
                if (json.path("format").asInt(0) == 1) {
                    pushes.put(json.path("revision").asLong(0), json.path("files").valueStream()
                            .map(RangePages::entry).toList());
                }
            });
        } catch (JacksonException | IllegalArgumentException _) {
            throw new ToolException(ExitStatus.REFUSED, "The history is compacted, and a key under "
                    + Printable.key(prefix(folder)) + " was not written by push. Nothing was changed. Delete it.");
        } catch (ToolException e) {
            // The token need not be allowed to read beside each folder above the keys.
            if (e.exitStatus() != ExitStatus.REFUSED) {
                throw e;
            }
        }
        return pushes;
    }
}
