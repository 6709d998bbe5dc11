package io.canvass.kv.tools.keys.folder;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.ShedLockKeys;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.core.Bytes;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A state of a folder that a push has recorded, and the way back to it. Methods throw a {@link ToolException} if a
 * part of that state is no longer kept.
 */
public final class RecordedFolder {
    private static final Comparator<StoredValue> BY_KEY =
            Comparator.comparing(entry -> entry.key().array(), Arrays::compareUnsigned);

    private final Pushes pushes;
    private final List<Push> recorded;
    private final Push push;
    private final StoredFiles stored;
    private final KeySpan span;
    private final Map<Bytes, Bytes> files = new HashMap<>();

    private RecordedFolder(CanvassClient client, Pushes pushes, List<Push> recorded, Push push, String folder,
            KeySpan span) {
        this.pushes = pushes;
        this.recorded = recorded;
        this.push = push;
        this.span = span;
        this.stored = StoredFiles.read(client, folder, Report.texts(push.json().path("hidden")));
    }

    /** @param revision of the push; empty for the last one */
    public static RecordedFolder before(
            CanvassClient client, String prefix, Optional<Long> revision, boolean dryRun, Consumer<String> notes) {
        String folder = StoredFiles.prefix(prefix);
        Pushes pushes = new Pushes(client, folder, notes).withOldCopies(dryRun);
        List<Push> recorded = pushes.list();
        Push push = recorded.reversed().stream().filter(one -> revision.orElse(one.revision()) == one.revision())
                .findFirst().orElseThrow(() -> refusal("No " + revision.map(number -> "push " + number).orElse("push")
                        + " to " + Printable.key(folder) + " is recorded.", folder));
        RecordedFolder state =
                new RecordedFolder(client, pushes, recorded, push, folder, KeySpan.prefix(Bytes.ofUtf8(folder)));
        state.loadBefore(push.revision() - 1, notes);
        boolean isLast = KeptFiles.hash(KeptFiles.Listing.of(state.stored.contents(), Map.of()).encoded())
                .equals(push.text(Push.AFTER));
        notes.accept("This returns " + Printable.key(folder) + " to its state before push " + push.revision() + "."
                + (isLast || push.isPartial() ? "" : " It also undoes the changes since that push."));
        return state;
    }

    /**
     * The keys at a revision, from the push records of the nearest folder above them that has any. Empty if no such
     * folder has records.
     */
    public static Optional<RecordedFolder> at(CanvassClient client, KeySpan span, long revision, boolean dryRun,
            Consumer<String> notes) {
        String start = Printable.utf8(span.start().array()).orElse("");
        for (String parent : FileNames.parents(start + "x").reversed()) {
            String folder = parent + "/";
            Pushes pushes = new Pushes(client, folder, notes);
            List<Push> recorded = StoredFiles.mayRead(client, folder)
                    ? pushes.withOldCopies(dryRun).list() : List.of();
            if (!recorded.isEmpty()) {
                Push push = recorded.stream().filter(one -> one.revision() > revision
                                || (one.revision() == revision && !one.isPartial()))
                        .findFirst().filter(one -> one.isPartial() || one.revision() <= revision + 1)
                        .orElseThrow(() -> refusal("Revision " + revision + " is compacted, and no push has recorded"
                                + " it.", folder));
                RecordedFolder state = new RecordedFolder(client, pushes, recorded, push, folder, span);
                state.requireUnchangedSpared(revision);
                notes.accept("Revision " + revision + " is compacted, so this undo uses the record of push "
                        + push.revision() + ".");
                if (push.revision() == revision) {
                    state.load(state.listing(push, Push.AFTER).hashes());
                } else {
                    state.loadBefore(revision, notes);
                }
                return Optional.of(state);
            }
        }
        return Optional.empty();
    }

    /**
     * Refuses if a key that pushes leave alone has changed since the revision. No record has its old value, so an undo
     * cannot restore it.
     */
    private void requireUnchangedSpared(long revision) {
        for (Entry entry : stored.spared()) {
            if (span.contains(Bytes.wrap(entry.keyBytes())) && entry.revision() > revision && entry.lease().isEmpty()
                    && !ShedLockKeys.isLock(entry.keyBytes(), entry.value())) {
                throw refusal("Revision " + revision + " is compacted, and no push has recorded "
                        + Printable.key(entry.keyBytes()) + ".", stored.prefix());
            }
        }
    }

    /** The previous push, if the folder did not change between the two pushes. */
    private static Optional<Push> sourceOf(Push push, List<Push> recorded) {
        return recorded.reversed().stream().filter(one -> one.revision() < push.revision()).findFirst()
                .filter(one -> !one.text(Push.AFTER).isEmpty() && one.text(Push.AFTER).equals(push.text(Push.BEFORE)));
    }

    private void loadBefore(long revision, Consumer<String> notes) {
        if (!push.isPartial()) {
            load(listing(push, Push.BEFORE).hashes());
            return;
        }
        KeptFiles.Listing oldest = KeptFiles.Listing.of(stored.contents(), stored.revisions());
        for (Push later : recorded.reversed()) {
            if (later.isPartial() && later.revision() > revision) {
                KeptFiles.Listing replaced = listing(later, Push.BEFORE);
                oldest.hashes().putAll(replaced.hashes());
                oldest.revisions().putAll(replaced.revisions());
            }
        }
        // Only the keys that the next revision created are known to be new. A later one may have existed, and been
        // deleted by hand.
        stored.managed().stream().filter(file -> file.createRevision() == revision + 1)
                .forEach(file -> oldest.hashes().remove(Bytes.wrap(file.keyBytes())));
        for (Bytes key : oldest.hashes().keySet()) {
            if (span.contains(key) && oldest.revisions().getOrDefault(key, 0L) > revision) {
                throw new ToolException(ExitStatus.REFUSED, "The earlier kvctl has not kept what "
                        + Printable.key(key.array()) + " was at revision " + revision + ". Nothing was changed. Undo"
                        + " the later pushes first, each with --push, or undo single keys with --revision.");
            }
        }
        load(oldest.hashes());
        notes.accept("The earlier kvctl kept only the replaced files, so a file that was deleted without a push stays"
                + " missing.");
    }

    private KeptFiles.Listing listing(Push of, String side) {
        return pushes.kept.listing(of.text(side)).orElseThrow(() ->
                refusal("The files of push " + of.revision() + " are not kept.", stored.prefix()));
    }

    private void load(Map<Bytes, String> hashes) {
        Map<String, Bytes> present = new HashMap<>();
        stored.contents().values().forEach(content -> present.put(KeptFiles.hash(content), content));
        KeySpan folder = KeySpan.prefix(Bytes.ofUtf8(stored.prefix()));
        hashes.forEach((key, hash) -> {
            // A record must not make the admin who undoes it write outside its folder.
            if (span.contains(key) && folder.contains(key)) {
                files.put(key, Optional.ofNullable(present.get(hash)).or(() -> pushes.kept.content(hash))
                        .orElseThrow(() -> refusal("The recorded version of " + Printable.key(key.array())
                                + " is no longer kept.", stored.prefix())));
            }
        });
    }

    private static ToolException refusal(String problem, String folder) {
        return new ToolException(ExitStatus.REFUSED, problem + " Nothing was changed. 'kvctl pushes "
                + Printable.key(folder) + "' lists the pushes for --push. Otherwise use --revision while the history"
                + " lasts, or --backup.");
    }

    /** The revision at which {@link #current} was read. */
    public long revision() {
        return stored.revision();
    }

    /** The keys now, in their order. */
    public Iterator<StoredValue> current() {
        return sorted(Stream.concat(stored.managed().stream(), stored.spared().stream()).map(RecordedFolder::value));
    }

    /** The recorded files, and the current values of the keys that a push leaves alone. */
    public Iterator<StoredValue> earlier() {
        return sorted(Stream.concat(
                files.entrySet().stream().map(file -> new StoredValue(file.getKey(), file.getValue(), 0, 0, 0, 0)),
                stored.spared().stream().map(RecordedFolder::value).filter(entry -> !files.containsKey(entry.key()))));
    }

    private Iterator<StoredValue> sorted(Stream<StoredValue> entries) {
        return entries.filter(entry -> span.contains(entry.key())).sorted(BY_KEY).iterator();
    }

    private static StoredValue value(Entry entry) {
        return new StoredValue(Bytes.wrap(entry.keyBytes()), Bytes.wrap(entry.value()), entry.createRevision(),
                entry.revision(), entry.version(), entry.lease().map(id -> Long.parseUnsignedLong(id, 16)).orElse(0L));
    }

    /** Pushes the whole state again, in one transaction. Returns the number of changed keys. */
    public long restore() {
        PushPlan plan = new PushPlan(files, stored);
        plan.prune();
        ObjectNode record = ApiJson.object().put("undoes", push.revision());
        sourceOf(push, recorded).map(Push::commit).filter(JsonNode::isObject)
                .ifPresent(commit -> record.set("commit", commit));
        if (!plan.changes.isEmpty()) {
            pushes.commit(plan, stored, record, recorded.getLast().keep()).requireFinished();
        }
        return plan.changes.size();
    }
}
