package io.canvass.spring.config;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.Entry;
import io.canvass.client.KeyRange;
import io.canvass.client.ReadOption;
import io.canvass.client.Watch;
import io.canvass.client.WatchListener;
import org.jspecify.annotations.Nullable;

/**
 * Merges the watches of all locations into one series of snapshots, so that a transaction across locations arrives as a whole. There
 * is one watch for each {@link Import#watched}, because a token may lack the right to watch their common prefix.
 *
 * <p>A revision is complete when every watch has passed it. An idle watch reports its progress only every few seconds, so the feed
 * also reads its location: if nothing has changed there, the watch has nothing to report.
 */
final class Feed implements AutoCloseable {
    private static final int MAX_QUEUED_REVISIONS = 100;
    private static final long POLL_MILLIS = 50;
    private static final long NONE = -1;

    private final CanvassClient client;
    private final List<Stream> streams;
    // The following fields, and those of the streams, are guarded by this.
    private Optional<String> cluster = Optional.empty();
    /** The revision of the next snapshot, once it is chosen. */
    private long due = NONE;
    private long delivered = NONE;
    private boolean over;
    private Optional<CanvassException> failure = Optional.empty();

    record Revision(long number, Snapshot snapshot) {}

    private record Changes(long revision, List<Change> changes) {}

    Feed(CanvassClient client, List<Import> imports, Set<Location> neighbours) {
        this.client = client;
        Map<String, Stream> byPrefix = new LinkedHashMap<>();
        imports.forEach(entry -> entry.locations().forEach(
                location -> byPrefix.computeIfAbsent(entry.watched(location), Stream::new).locations.add(location)));
        neighbours.forEach(file -> byPrefix.computeIfAbsent(file.key(), Stream::new).locations.add(file));
        this.streams = List.copyOf(byPrefix.values());
    }

    /** @throws CanvassException if a watch cannot start */
    void open() {
        for (Stream stream : streams) {
            Watch watch = client.watchWithInitial(stream.prefix, stream);
            synchronized (this) {
                stream.watch = watch;
                due = Math.max(due, stream.reported);
            }
        }
    }

    /**
     * Whether the feed has lost its place, because changes were compacted or the cluster was replaced. Open a new one then.
     *
     * @throws CanvassException if a watch has failed
     */
    synchronized boolean isOver() {
        if (failure.isPresent()) {
            throw failure.get();
        }
        return over;
    }

    synchronized Optional<CanvassException> outage() {
        return streams.stream().flatMap(stream -> stream.outage.stream()).findFirst();
    }

    /** The next revision, or nothing if the time is up or the feed is over. Called by one thread. */
    Optional<Revision> next(long timeoutMillis) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (true) {
            Optional<Stream> unread;
            synchronized (this) {
                long leftNanos = deadline - System.nanoTime();
                List<Stream> behind = advance();
                if (over || leftNanos <= 0) {
                    return Optional.empty();
                }
                if (due != NONE && behind.isEmpty()) {
                    return Optional.of(deliver());
                }
                unread = behind.stream().filter(stream -> stream.readFor < due).findFirst();
                if (unread.isEmpty()) {
                    wait(behind.isEmpty() ? TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1 : POLL_MILLIS);
                }
            }
            unread.ifPresent(this::read);
        }
    }

    /** Applies the changes up to the next revision, and returns the streams that may have more. */
    private synchronized List<Stream> advance() {
        if (due == NONE) {
            due = streams.stream().filter(stream -> !stream.queue.isEmpty())
                    .mapToLong(stream -> Math.max(delivered, stream.queue.element().revision())).min().orElse(NONE);
        }
        return streams.stream().filter(stream -> !stream.advanceTo(due)).toList();
    }

    private synchronized Revision deliver() {
        Map<Location, Map<String, String>> texts = new HashMap<>();
        streams.forEach(stream -> texts.putAll(stream.texts()));
        delivered = due;
        due = NONE;
        return new Revision(delivered, new Snapshot(cluster, texts));
    }

    /** The last write of a key that has a value in this snapshot, which must be the one that was delivered last. */
    synchronized long lastWrite(Snapshot snapshot) {
        return streams.stream().flatMap(stream -> stream.entries.values().stream().filter(entry ->
                        stream.locations.stream().anyMatch(place -> snapshot.of(place).containsKey(entry.key()))))
                .mapToLong(Entry::revision).max().orElse(0);
    }

    private void read(Stream stream) {
        synchronized (this) {
            // The read is linearizable, so it sees at least every revision that has been reported.
            stream.readFor = streams.stream().mapToLong(other -> other.reported).max().orElse(due);
            stream.read = Optional.empty();
        }
        try {
            Map<String, Long> revisions = Location.revisions(stream.readKeys());
            synchronized (this) {
                stream.read = Optional.of(revisions);
            }
        } catch (CanvassException e) {
            // The watch reports its progress, or its failure.
        }
    }

    private synchronized void end() {
        over = true;
        notifyAll();
    }

    @Override
    public void close() {
        end();
        // Only the thread that opened the feed closes it.
        for (Stream stream : streams) {
            if (stream.watch != null) {
                stream.watch.close();
            }
        }
    }

    private final class Stream implements WatchListener {
        private final String prefix;
        private final Set<Location> locations = new HashSet<>();
        private final Map<String, Entry> entries = new TreeMap<>();
        private final Queue<Changes> queue = new ArrayDeque<>();
        private @Nullable Map<Location, Map<String, String>> texts;
        private @Nullable Watch watch;
        private long reported = NONE;
        /** The last read of the location, and a revision that it includes. */
        private Optional<Map<String, Long>> read = Optional.empty();
        private long readFor = NONE;
        private Optional<CanvassException> outage = Optional.empty();

        Stream(String prefix) {
            this.prefix = prefix;
        }

        boolean contains(String key) {
            return locations.stream().anyMatch(location -> location.contains(key));
        }

        /** One read, so that all keys are of one revision. */
        List<Entry> readKeys() {
            return client.list(KeyRange.prefix(prefix), ReadOption.keysOnly())
                    .filter(entry -> contains(entry.key())).toList();
        }

        /** Returns whether the entries are those of the revision. */
        boolean advanceTo(long revision) {
            while (!queue.isEmpty() && queue.element().revision() <= revision) {
                for (Change change : queue.remove().changes()) {
                    change.value().ifPresentOrElse(entry -> entries.put(change.key(), entry), () -> entries.remove(change.key()));
                }
                texts = null;
                Feed.this.notifyAll();
            }
            return reported >= revision
                    || (watch != null && watch.revision() >= revision)
                    || (readFor >= revision && read.isPresent() && read.get().equals(Location.revisions(entries.values())));
        }

        Map<Location, Map<String, String>> texts() {
            if (texts == null) {
                texts = locations.stream().collect(Collectors.toMap(location -> location, location -> location.texts(
                        entries.values().stream().filter(entry -> location.contains(entry.key())).toList())));
            }
            return texts;
        }

        @Override
        public void connected(Optional<String> clusterId) {
            synchronized (Feed.this) {
                outage = Optional.empty();
                if (cluster.isEmpty()) {
                    cluster = clusterId;
                } else if (clusterId.isPresent() && !cluster.equals(clusterId)) {
                    end();
                }
            }
        }

        @Override
        public void disconnected(CanvassException reason) {
            synchronized (Feed.this) {
                outage = Optional.of(reason);
            }
        }

        @Override
        public void initial(List<Entry> initial, long revision) {
            synchronized (Feed.this) {
                if (reported != NONE) {
                    end();
                    return;
                }
                initial.stream().filter(entry -> contains(entry.key()))
                        .forEach(entry -> entries.put(entry.key(), entry));
                reported = revision;
            }
        }

        @Override
        public void changed(long revision, List<Change> changes) {
            synchronized (Feed.this) {
                try {
                    while (queue.size() >= MAX_QUEUED_REVISIONS && !over) {
                        Feed.this.wait();
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    end();
                }
                queue.add(new Changes(revision, changes.stream().filter(change -> contains(change.key())).toList()));
                reported = revision;
                Feed.this.notifyAll();
            }
        }

        @Override
        public void ended(CanvassException reason) {
            synchronized (Feed.this) {
                failure = Optional.of(reason);
                end();
            }
        }
    }
}
