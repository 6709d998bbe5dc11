package io.canvass.kv.tools.keys.folder;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.raft.core.Bytes;
import tools.jackson.databind.node.ObjectNode;

/** Writes and lists the records of one folder's pushes. */
final class Pushes {
    static final Duration USUAL_KEEP = Duration.ofDays(30);
    private static final int MAX_PUSHES = 10;

    private final CanvassClient client;
    private final String folder;
    private final Consumer<String> notes;
    final KeptFiles kept;

    /** @param undoable whether the files before the push are kept */
    record Stored(long revision, boolean undoable) {}

    Pushes(CanvassClient client, String folder, Consumer<String> notes) {
        this.client = client;
        this.folder = folder;
        this.notes = notes;
        this.kept = new KeptFiles(client, folder);
    }

    static String prefix(String folder) {
        return FolderKeys.of(folder) + FolderKeys.PUSHES;
    }

    /** The oldest first. */
    List<Push> list() {
        return client.list(prefix(folder)).flatMap(entry -> Push.of(entry).stream())
                .sorted(Comparator.comparingLong(Push::revision)).toList();
    }

    /** Moves the copies that 238c4bf9 left beside the folder. */
    Pushes withOldCopies(boolean dryRun) {
        OldCopies.move(client, folder, kept, dryRun, notes);
        return this;
    }

    /**
     * Commits the plan together with its record, and then keeps the files. So a refused push leaves nothing behind. If
     * only the record or the copies fail, as for a token that may write only some of the files, that is a warning.
     *
     * @param record what the caller knows about the push
     * @param keep for how long the replaced files stay
     */
    Stored commit(PushPlan plan, StoredFiles stored, ObjectNode record, Duration keep) {
        record.put("format", 2).put("keepMillis", keep.toMillis());
        stored.hidden().forEach(record.putArray("hidden")::add);
        Map<Bytes, Bytes> before = stored.contents();
        Map<Bytes, Bytes> after = plan.appliedTo(before);
        List<Bytes> replaced = plan.changes.stream().flatMap(change -> Stream.ofNullable(before.get(change.key())))
                .toList();
        Bytes first = KeptFiles.Listing.of(before, Map.of()).encoded();
        Bytes second = KeptFiles.Listing.of(after, Map.of()).encoded();
        if (keep.isPositive()) {
            record.put(Push.BEFORE, KeptFiles.hash(first)).put(Push.AFTER, KeptFiles.hash(second));
        }
        String key = prefix(folder) + UUID.randomUUID();
        PushPlan.Commit commit = plan.commit(client, key, record.toString());
        long revision = commit.revision();
        if (!commit.recorded() && !tries("The push is not recorded",
                () -> client.put(key, record.put("revision", revision).toString()))) {
            return new Stored(revision, false);
        }
        boolean copied = keep.isPositive() && tries("The files are not kept", () -> kept.keep(
                Stream.concat(replaced.stream(), Stream.of(first, second)).toList(), after.values(), keep));
        tries("Older copies are not deleted", () -> {
            if (keep.isZero()) {
                kept.delete(replaced.stream().map(KeptFiles::hash).collect(Collectors.toSet())::contains, revision);
            }
            dropOldest(revision);
        });
        return new Stored(revision, copied);
    }

    private boolean tries(String otherwise, Runnable step) {
        try {
            step.run();
            return true;
        } catch (CanvassException e) {
            notes.accept("Warning: " + otherwise + ". "
                    + String.valueOf(e.getMessage()).replaceFirst(" Nothing was \\w+\\.", ""));
            return false;
        }
    }

    private void dropOldest(long revision) {
        List<Push> pushes = list();
        if (pushes.size() <= MAX_PUSHES) {
            return;
        }
        pushes.subList(0, pushes.size() - MAX_PUSHES).forEach(push -> client.delete(push.entry().keyBytes()));
        Set<String> needed = new HashSet<>();
        pushes.reversed().stream().limit(MAX_PUSHES)
                .flatMap(push -> Stream.of(push.text(Push.BEFORE), push.text(Push.AFTER))).distinct().forEach(hash -> {
                    needed.add(hash);
                    kept.listing(hash).ifPresent(listing -> needed.addAll(listing.hashes().values()));
                });
        kept.delete(hash -> !needed.contains(hash), revision);
    }
}
