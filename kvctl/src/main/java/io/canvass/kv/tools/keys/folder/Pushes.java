package io.canvass.kv.tools.keys.folder;

import java.time.Duration;
import java.util.ArrayList;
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
import io.canvass.client.DeniedException;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.tools.cli.ClientFailures;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.core.Bytes;
import tools.jackson.databind.node.ObjectNode;

/** Writes and lists the records of one folder's pushes. */
final class Pushes {
    static final Duration USUAL_KEEP = Duration.ofDays(30);
    /** The exit status if the files are stored, but a later step has failed. */
    static final int UNFINISHED = 8;
    private static final int MAX_PUSHES = 10;

    private final CanvassClient client;
    private final String folder;
    private final Consumer<String> notes;
    final KeptFiles kept;

    /**
     * @param undoable whether the files before the push are kept
     * @param unfinished what has failed after the files were stored, and how to finish it
     */
    record Stored(long revision, boolean undoable, List<String> unfinished) {
        /** @throws ToolException if a step has failed */
        void requireFinished() {
            if (!unfinished.isEmpty()) {
                throw new ToolException(UNFINISHED, "The store has the files, as revision " + revision + ".\n"
                        + unfinished.stream().map(Printable::text).collect(Collectors.joining("\n")));
            }
        }
    }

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
     * Commits the plan together with its record, and then keeps the files. So a refused push leaves nothing behind.
     * During an upgrade, a push may have no record and no copies.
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
        List<String> unfinished = new ArrayList<>();
        boolean recorded = commit.recorded();
        boolean copied = false;
        try {
            if (!recorded && !commit.upgrading()) {
                client.put(key, record.put("revision", revision).toString());
                recorded = true;
            }
            if (recorded && keep.isPositive()) {
                kept.keep(Stream.concat(replaced.stream(), Stream.of(first, second)).toList(), after.values(), keep);
                copied = true;
            }
        } catch (CanvassException e) {
            unfinished.add((recorded ? "The replaced files are not kept. " : "The push is not recorded. ") + reason(e));
            unfinished.add("So only 'kvctl undo --revision' can undo this push, and only while the history lasts.");
        }
        if (commit.upgrading()) {
            notes.accept("Warning: The push is not recorded, because not all nodes are upgraded yet.");
        }
        if (keep.isZero() && !replaced.isEmpty()) {
            unfinished.addAll(purge(replaced, commit));
        }
        try {
            if (recorded) {
                dropOldest(revision);
            }
        } catch (CanvassException e) {
            notes.accept("Warning: The next push deletes the oldest records, because this one could not. " + reason(e));
        }
        return new Stored(revision, copied, unfinished);
    }

    /** Deletes the copies of these contents. Returns what to do if that has failed. */
    private List<String> purge(List<Bytes> contents, PushPlan.Commit commit) {
        try {
            kept.purge(contents);
            return List.of();
        } catch (CanvassException e) {
            // A node of 238c4bf9 lets the token neither write nor list copies.
            return commit.upgrading() && e instanceof DeniedException ? List.of()
                    : List.of("A copy of a replaced file may still be stored. " + reason(e),
                            "To delete the folder's copies, run: kvctl del --prefix --in-steps "
                                    + shellWord(FolderKeys.of(folder) + FolderKeys.KEPT));
        }
    }

    /** The prefix as the last argument of a command. */
    static String shellWord(String prefix) {
        return prefix.matches("[\\w./][\\w./%-]*") ? prefix : "-- '" + prefix.replace("'", "'\\''") + "'";
    }

    private static String reason(CanvassException failure) {
        return String.valueOf(ClientFailures.explain(failure).getMessage()).replaceFirst(" Nothing was \\w+\\.", "");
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
