package io.canvass.kv.tools.keys.folder;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Condition;
import io.canvass.client.Condition.Is;
import io.canvass.client.DeniedException;
import io.canvass.client.Entry;
import io.canvass.client.KeyRange;
import io.canvass.client.Transaction;
import io.canvass.client.TransactionResult;
import io.canvass.client.UnavailableException;
import io.canvass.kv.tools.cli.ClientFailures;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.core.Bytes;

/**
 * The differences between a folder and a prefix, and the transaction that removes them.
 *
 * <p>One comparison of the whole prefix notices every key that was written since the read. It misses deletions, so each
 * key is also compared by itself. If the transaction is too large for that, only the keys to update are compared, and a
 * second read looks for other deletions. A deletion after this read does not fail the push. The key stays deleted, as
 * if the deletion had followed the push.
 */
final class PushPlan {
    /** The exit status after a concurrent change. {@code kvctl undo} uses the same one. */
    static final int CONFLICT = 5;

    private static final int MAX_ATTEMPTS = 20;
    /** The defaults of {@code kv.txn.max-ops} and {@code kv.value.max-size}. */
    private static final int USUAL_OPERATIONS = 512;
    private static final int USUAL_BYTES = 1536 << 10;
    private static final Set<String> TOO_LARGE = Set.of("too-many-operations", "value-too-large", "body-too-large");

    private final StoredFiles stored;
    final List<Change> changes = new ArrayList<>();
    /** The managed keys that have no file, and are not deleted. */
    final List<Entry> extra = new ArrayList<>();

    enum Action {
        CREATE, UPDATE, DELETE;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A value that does not exist is empty. The revision is that of the version that is replaced, or 0. */
    record Change(Action action, Bytes key, long revision, Bytes before, Bytes after) {}

    /** @param upgrading whether the cluster cannot store the record yet */
    record Commit(long revision, boolean recorded, boolean upgrading) {}

    /**
     * @param files the contents by key
     * @throws ToolException if a file would replace a key that is not managed
     */
    PushPlan(Map<Bytes, Bytes> files, StoredFiles stored) {
        this.stored = stored;
        Map<Bytes, Bytes> unmatched = new TreeMap<>(Comparator.comparing(Bytes::array, Arrays::compareUnsigned));
        unmatched.putAll(files);
        Problems problems = new Problems();
        for (Entry entry : stored.spared()) {
            Bytes content = unmatched.remove(Bytes.wrap(entry.keyBytes()));
            if (content != null && !Arrays.equals(content.array(), entry.value())) {
                problems.add(entry.key(), "the key has a lease, or belongs to ShedLock");
            }
        }
        problems.requireNone("Nothing was pushed. Remove these files, or delete their keys.");
        for (Entry entry : stored.managed()) {
            Bytes key = Bytes.wrap(entry.keyBytes());
            Bytes before = Bytes.wrap(entry.value());
            Bytes content = unmatched.remove(key);
            if (content == null) {
                extra.add(entry);
            } else if (!content.equals(before)) {
                changes.add(new Change(Action.UPDATE, key, entry.revision(), before, content));
            }
        }
        unmatched.forEach((key, content) -> changes.add(new Change(Action.CREATE, key, 0, Bytes.EMPTY, content)));
    }

    private Optional<String> name(Entry entry) {
        return Printable.utf8(entry.keyBytes()).map(key -> key.substring(stored.prefix().length()));
    }

    /** The names of the {@link #extra} keys that could be files. */
    List<String> extraFiles() {
        return extra.stream().flatMap(entry -> name(entry).stream())
                .filter(name -> FileNames.problem(stored.prefix(), name).isEmpty()).toList();
    }

    /** Also deletes the managed keys that have no file. */
    void prune() {
        extra.forEach(entry -> changes.add(
                new Change(Action.DELETE, Bytes.wrap(entry.keyBytes()), entry.revision(), Bytes.EMPTY, Bytes.EMPTY)));
        extra.clear();
    }

    /** @throws ToolException if a new key would be the folder of an existing one, or the reverse, which stops pull */
    void requirePullable() {
        Set<String> created = Set.copyOf(changes.stream().filter(change -> change.action() == Action.CREATE)
                .map(change -> change.key().toUtf8()).toList());
        Set<String> folders = Set.copyOf(created.stream().flatMap(key -> FileNames.parents(key).stream()).toList());
        Problems problems = new Problems();
        for (Entry entry : extra) {
            if (folders.contains(entry.key()) || FileNames.parents(entry.key()).stream().anyMatch(created::contains)) {
                problems.add(entry.key(), "with this key, a name would be both a file and a folder");
            }
        }
        problems.requireNone("Nothing was pushed. Delete these keys, or add --prune.");
    }

    /** The folder after the push. */
    Map<Bytes, Bytes> appliedTo(Map<Bytes, Bytes> before) {
        Map<Bytes, Bytes> after = new HashMap<>(before);
        changes.forEach(change -> after.compute(
                change.key(), (_, _) -> change.action() == Action.DELETE ? null : change.after()));
        return after;
    }

    long count(Action action) {
        return changes.stream().filter(change -> change.action() == action).count();
    }

    /**
     * Asks the cluster about an unusually large push, with a transaction whose conditions cannot hold. A usual push
     * sends nothing, so that a dry run needs only the right to read.
     *
     * @throws ToolException if the push exceeds a limit
     */
    void requireFit(CanvassClient client) {
        long bytes = changes.stream().mapToLong(change -> 2L * change.key().size() + change.after().size()).sum();
        if (comparedRanges().size() + changes.size() + updated().size() > USUAL_OPERATIONS || bytes > USUAL_BYTES) {
            try {
                transaction(client, updated(), Is.LESS, 0).commit();
            } catch (CanvassException e) {
                throw explain(e);
            }
        }
    }

    /**
     * Writes the files together with their record. If the record does not fit too, or an upgrade has not ended, it
     * writes only the files.
     *
     * @throws ToolException if a managed key has changed since the read, the push exceeds a limit, or the record is
     *     refused
     */
    Commit commit(CanvassClient client, String recordKey, String record) {
        Map<Bytes, Long> read = stored.revisions();
        List<Bytes> existing = List.copyOf(read.keySet());
        long revision = stored.revision();
        boolean recorded = true;
        boolean upgrading = false;
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            try {
                Transaction files = transaction(client, existing, Is.LESS_OR_EQUAL, revision);
                TransactionResult result = (recorded ? files.put(recordKey, record) : files).commit();
                if (result.succeeded()) {
                    return new Commit(result.revision(), recorded, upgrading);
                }
            } catch (CanvassException e) {
                if (isTooLarge(e) && existing.size() > updated().size()) {
                    existing = updated();
                } else if (recorded && isRefusal(e)) {
                    upgrading = !mayRecord(client, recordKey, record, e);
                    recorded = false;
                } else {
                    throw explain(e);
                }
            }
            // The write may have been to a spared key, such as the registration of an instance.
            StoredFiles now = StoredFiles.read(client, stored.prefix(), stored.hidden());
            requireUnchanged(read, now);
            revision = now.revision();
        }
        throw new ToolException(CONFLICT, "Other keys under the prefix, such as leased ones, were written during each"
                + " of " + MAX_ATTEMPTS + " attempts. Nothing was pushed.");
    }

    private void requireUnchanged(Map<Bytes, Long> read, StoredFiles now) {
        Map<Bytes, Long> current = now.revisions();
        Set<Bytes> changed = new HashSet<>(read.keySet());
        changed.addAll(current.keySet());
        changed.removeIf(key -> read.getOrDefault(key, 0L).equals(current.getOrDefault(key, 0L)));
        Set<Bytes> keys = Set.copyOf(changes.stream().map(Change::key).toList());
        now.spared().stream().map(entry -> Bytes.wrap(entry.keyBytes())).filter(keys::contains).forEach(changed::add);
        if (!changed.isEmpty()) {
            List<String> names = changed.stream().map(key -> Printable.key(key.array())).sorted().limit(10).toList();
            throw new ToolException(CONFLICT, "Changed by others since revision " + stored.revision() + ": "
                    + String.join(", ", names) + (changed.size() > names.size() ? ", ..." : "")
                    + ". Nothing was pushed. Pull these changes, or push again to replace them.");
        }
    }

    private List<Bytes> updated() {
        return changes.stream().filter(change -> change.action() == Action.UPDATE).map(Change::key).toList();
    }

    private Transaction transaction(CanvassClient client, List<Bytes> existing, Is relation, long revision) {
        Transaction transaction = client.transaction();
        comparedRanges().forEach(range -> transaction.when(Condition.revision(range, relation, revision)));
        existing.forEach(key -> transaction.when(Condition.revision(key.array(), Is.GREATER, 0)));
        for (Change change : changes) {
            if (change.action() == Action.DELETE) {
                transaction.delete(change.key().array());
            } else {
                transaction.put(change.key().array(), change.after().array());
            }
        }
        return transaction;
    }

    /**
     * The prefix without ShedLock's folders, which each run of a job writes to. The character '0' sorts right after
     * '/'.
     */
    private List<KeyRange> comparedRanges() {
        List<String> folders = stored.spared().stream()
                .flatMap(entry -> Printable.utf8(entry.keyBytes()).flatMap(StoredFiles::shedLockFolder).stream())
                .distinct()
                .toList();
        List<KeyRange> ranges = new ArrayList<>();
        String start = stored.prefix();
        for (String folder : folders) {
            ranges.add(KeyRange.between(start, folder));
            start = folder.replaceFirst("/\\z", "0");
        }
        ranges.add(KeyRange.between(start, stored.prefix().replaceFirst("/\\z", "0")));
        return ranges;
    }

    /** Whether a smaller request could succeed. */
    private static boolean isRefusal(CanvassException failure) {
        return failure.outcome() == CanvassException.Outcome.NOT_APPLIED
                && (!(failure instanceof UnavailableException) || failure.type().equals("not-implemented"));
    }

    /**
     * Returns false during an upgrade, and true if only the size of the transaction keeps the record out of it. To learn
     * that, it sends the record alone, with a condition that cannot hold.
     *
     * @throws ToolException after any other refusal
     */
    private boolean mayRecord(CanvassClient client, String recordKey, String record, CanvassException refusal) {
        CanvassException reason = refusal;
        try {
            if (isTooLarge(refusal)) {
                client.transaction().when(Condition.revision(stored.prefix(), Is.LESS, 0)).put(recordKey, record).commit();
                return true;
            }
        } catch (CanvassException e) {
            reason = e;
        }
        if (isUpgrading(client, reason)) {
            return false;
        }
        throw reason instanceof DeniedException
                ? new ToolException(ExitStatus.REFUSED, ClientFailures.explain(reason).getMessage() + " A push records the"
                        + " whole folder, so it needs the right to write all of " + Printable.key(stored.prefix()) + ".")
                : ClientFailures.explain(reason);
    }

    /**
     * Whether the cluster has no reserved prefix yet. An upgraded node then says so, and a node of 238c4bf9 denies the
     * record although the token may write the whole folder.
     */
    private boolean isUpgrading(CanvassClient client, CanvassException failure) {
        return failure.type().equals("not-implemented")
                || (failure instanceof DeniedException && StoredFiles.mayWrite(client, stored.prefix()));
    }

    private static boolean isTooLarge(CanvassException failure) {
        return TOO_LARGE.contains(failure.type()) && failure.outcome() == CanvassException.Outcome.NOT_APPLIED;
    }

    private ToolException explain(CanvassException failure) {
        if (!isTooLarge(failure)) {
            return ClientFailures.explain(failure);
        }
        Change largest = changes.stream().max(Comparator.comparingInt(change -> change.after().size())).orElseThrow();
        return new ToolException(ExitStatus.REFUSED, "The push does not fit in one transaction. Nothing was pushed. It"
                + " needs " + (comparedRanges().size() + changes.size() + updated().size()) + " comparisons and"
                + " operations for " + changes.size() + " keys. The largest is " + Printable.key(largest.key().array())
                + ", with " + largest.after().size() + " bytes.\n" + failure.getMessage());
    }
}
