package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.FeedSelection;
import io.canvass.kv.store.KvQueries.History;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.KvQueries.Version;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Authorship;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.raft.core.Bytes;

/**
 * Reads history: the versions of a key, and the change feed. Compacted history is hidden even while it is still on
 * disk, so results do not depend on the progress of {@link Reclaimer}. The exception is {@link Feed#retainedFrom}.
 */
final class Histories {
    private Histories() {}

    static History versions(
            Database database, ReadView view, Bytes key, OptionalLong before, int limit, long maxBytes) {
        StoreState state = view.state();
        long newest = Math.min(before.orElse(Long.MAX_VALUE) - 1, state.revision());
        // Of the versions below the compact revision, only the one that the key had at that revision is kept.
        KeySpan span = KeyLayout.versionsUpTo(key.array(), Math.max(newest, state.compactRevision()));
        List<Version> found = new ArrayList<>();
        long bytes = 0;
        try (Cursor rows = database.cursor(database.versions(), view.options(), span)) {
            for (rows.first(); rows.isValid(); rows.next()) {
                Version version = Reads.decode(key, KeyLayout.revisionOf(rows.key()), rows.value());
                boolean atTheEnd = version.revision() <= state.compactRevision();
                if (atTheEnd && (version.value().isEmpty() || version.revision() > newest)) {
                    break;
                }
                bytes += version.value().map(stored -> stored.value().size()).orElse(0);
                if (found.size() == limit || (bytes > maxBytes && !found.isEmpty())) {
                    return new History(state.revision(), state.compactRevision(), found, true);
                }
                found.add(version);
                if (atTheEnd) {
                    break;
                }
            }
        }
        if (found.isEmpty() && newest < state.compactRevision()) {
            throw new RevisionCompactedException(newest, state.compactRevision());
        }
        return new History(state.revision(), state.compactRevision(), found, false);
    }

    static FeedPage changes(
            Database database, ReadView view, FeedPosition from, int maxChanges, long maxBytes, Previous previous) {
        return new Feed(database, view, maxChanges, maxBytes, previous).read(from);
    }

    /** @param key the lock's space, followed by its name */
    static Change lock(byte[] key) {
        return new Change.Lock(LockSpace.forNumber(key[0]), Bytes.wrap(Arrays.copyOfRange(key, 1, key.length)));
    }

    private static boolean isUnknown(byte[] changes) {
        return changes.length > 0 && changes[0] == KeyLayout.UNKNOWN;
    }

    /** Builds one page of the change feed. */
    static final class Feed {
        /** A page ends with the revision in which it has skipped this many changes. */
        private static final int MAX_SKIPPED = 16_384;

        private final Database database;
        private final ReadView view;
        private final int maxChanges;
        private final long maxBytes;
        private final Previous previous;
        private final List<RevisionChanges> revisions = new ArrayList<>();
        private FeedPosition next = FeedPosition.at(0);
        private long oldest;
        private long newest;
        private Predicate<KeyLayout.Changed> selected = _ -> true;
        private LongUnaryOperator wanted = LongUnaryOperator.identity();
        private int skipped;
        private int count;
        private long bytes;

        /** The changes of a revision share one authorship, which is read once. */
        private long authoredRevision;
        private Authorship authorship = Authorship.getDefaultInstance();

        Feed(Database database, ReadView view, int maxChanges, long maxBytes, Previous previous) {
            this.database = database;
            this.view = view;
            this.maxChanges = maxChanges;
            this.maxBytes = maxBytes;
            this.previous = previous;
            this.oldest = view.state().compactRevision();
            this.newest = view.state().revision();
        }

        /** @param intact a revision from which nothing was deleted when the view was taken */
        Feed retainedFrom(long intact) {
            oldest = Math.min(oldest, intact);
            return this;
        }

        Feed select(FeedSelection selection) {
            newest = Math.min(newest, selection.through());
            wanted = selection.next();
            selected = changed -> switch (changed.kind()) {
                case KeyLayout.PUT -> selection.puts().test(Bytes.wrap(changed.key()));
                case KeyLayout.DELETE -> selection.deletions().test(Bytes.wrap(changed.key()));
                // An unknown kind is reported as damage when it is read.
                default -> changed.kind() != KeyLayout.LOCK;
            };
            return this;
        }

        FeedPage read(FeedPosition from) {
            if (from.revision() < oldest) {
                throw compacted(from.revision());
            }
            long expected = nextToRead(from.revision());
            try (Cursor rows = database.cursor(database.changes(), view.options(), KeyLayout.changesBetween(expected, newest))) {
                for (rows.first(); rows.isValid(); ) {
                    long revision = KeyLayout.number(rows.key());
                    requireNoGap(expected, revision);
                    int skip = revision == from.revision() ? from.skip() : 0;
                    byte[] row = rows.value();
                    if (isUnknown(row)) {
                        throw compacted(revision);
                    }
                    if (!add(revision, skip, ByteBuffer.wrap(row))) {
                        return full();
                    }
                    expected = nextToRead(revision + 1);
                    if (expected == revision + 1) {
                        rows.next();
                    } else {
                        rows.seek(KeyLayout.number(expected));
                    }
                }
            }
            requireNoGap(expected, newest + 1);
            return new FeedPage(revisions, FeedPosition.at(Math.max(from.revision(), newest + 1)), newest);
        }

        /** The compact revision is always read, because its changes may be unknown, or missing in {@code versions}. */
        private long nextToRead(long revision) {
            boolean skips = revision > view.state().compactRevision() && revision <= newest;
            return skips ? Math.min(wanted.applyAsLong(revision), newest + 1) : revision;
        }

        /** A command that skips revisions marks them as compacted, because their changes are unknown. */
        private void requireNoGap(long expected, long found) {
            if (expected < Math.min(found, view.state().compactRevision())) {
                throw compacted(expected);
            }
        }

        /** If the changes of the compact revision are unknown, the feed begins after it. */
        private RevisionCompactedException compacted(long asked) {
            long compact = view.state().compactRevision();
            Optional<byte[]> row = database.get(database.changes(), view.options(), KeyLayout.number(compact));
            return new RevisionCompactedException(asked, row.filter(Histories::isUnknown).isPresent() ? compact + 1 : compact);
        }

        /** @return whether the whole revision fits on the page */
        private boolean add(long revision, int skip, ByteBuffer row) {
            List<Change> changes = new ArrayList<>();
            if (skipped >= MAX_SKIPPED) {
                return cut(revision, skip, changes);
            }
            for (int i = 0; row.hasRemaining(); i++) {
                KeyLayout.Changed changed = KeyLayout.nextChanged(row);
                if (i < skip) {
                    continue;
                }
                if (!selected.test(changed)) {
                    skipped++;
                    continue;
                }
                if (count == maxChanges) {
                    return cut(revision, i, changes);
                }
                Change change = change(revision, changed);
                bytes += change.bytes(previous);
                if (bytes > maxBytes && count > 0) {
                    return cut(revision, i, changes);
                }
                changes.add(change);
                count++;
            }
            if (!changes.isEmpty()) {
                revisions.add(new RevisionChanges(revision, changes, true));
            }
            return true;
        }

        private boolean cut(long revision, int at, List<Change> changes) {
            if (!changes.isEmpty()) {
                revisions.add(new RevisionChanges(revision, changes, false));
            }
            next = new FeedPosition(revision, changes.isEmpty() ? 0 : at);
            return false;
        }

        private FeedPage full() {
            return new FeedPage(revisions, next, next.revision() - 1);
        }

        private Change change(long revision, KeyLayout.Changed changed) {
            Bytes key = Bytes.wrap(changed.key());
            return switch (changed.kind()) {
                case KeyLayout.PUT -> put(key, revision);
                case KeyLayout.DELETE -> new Change.Delete(key, before(key, revision), ofDeletion(key, revision));
                case KeyLayout.LOCK -> lock(changed.key());
                default -> throw StoreException.damaged("a change at revision " + revision + " has the unknown kind "
                        + changed.kind());
            };
        }

        private Change put(Bytes key, long revision) {
            Version version = Reads.authored(database, view.options(), key, revision);
            StoredValue entry = version.value().orElseThrow(() -> Reads.missing(key, revision));
            if (authoredRevision != revision) {
                authoredRevision = revision;
                authorship = version.authorship();
            }
            return new Change.Put(entry, before(key, revision), authorship);
        }

        /** A compaction removes the record of a deletion at the oldest revision. */
        private Authorship ofDeletion(Bytes key, long revision) {
            if (authoredRevision != revision) {
                if (revision <= oldest) {
                    return Authorship.getDefaultInstance();
                }
                authoredRevision = revision;
                authorship = Reads.authored(database, view.options(), key, revision).authorship();
            }
            return authorship;
        }

        /** A change at the oldest revision has no previous value, even if that value is still on disk. */
        private Optional<StoredValue> before(Bytes key, long revision) {
            return previous == Previous.WITH && revision > oldest
                    ? Reads.at(database, view.options(), key, revision - 1)
                    : Optional.empty();
        }
    }
}
