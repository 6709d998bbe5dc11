package io.canvass.kv.node.service;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.kv.node.replication.Replication;
import io.canvass.kv.node.replication.Replication.ClusterView;
import io.canvass.kv.node.replication.Replication.Staleness;
import io.canvass.kv.node.watch.Hubs;
import io.canvass.kv.node.watch.WatchHub;
import io.canvass.kv.store.ChangeScan;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.History;
import io.canvass.kv.store.KvQueries.LeasePage;
import io.canvass.kv.store.KvQueries.LockQueue;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RangePage;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.LeaseDemand;
import io.canvass.kv.store.LeaseOwners;
import io.canvass.kv.store.PinnedView;
import io.canvass.kv.store.QuietCheck;
import io.canvass.kv.store.StoreFailures;
import io.canvass.kv.store.StoreObserver;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compact;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.proto.kv.v1.LeaseRevoke;
import io.canvass.proto.kv.v1.LockAcquire;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.proto.kv.v1.MigrationPage;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import org.springframework.util.FileSystemUtils;

/** A real on-disk store without a cluster. Writes are applied at once, and hooks inject failures. */
public final class LocalStore implements Replication, KvQueries, AutoCloseable {
    public static final String CLUSTER_ID = "6f1d2c3a-8b47-3e05-9a1c-52d7e0b4f968";
    public static final ClusterView HEALTHY = new ClusterView("kv-1", "kv-2", "http://kv-2.kv-headless:8080", 7, CLUSTER_ID);
    public static final ClusterView ALONE = new ClusterView("kv-1", "", "", 8, CLUSTER_ID);
    public static final Staleness FRESH = new Staleness(OptionalLong.of(41), OptionalLong.of(0));
    static final long START_MILLIS = 1_800_000_000_000L;

    private boolean offersLeases;
    private boolean leased;
    private int version = Commands.NEWEST_VERSION;
    private final List<Command> commands = new ArrayList<>();
    private final List<StoreObserver> observers = new CopyOnWriteArrayList<>();
    private Path directory;
    private KvStore store;
    private KvQueries queries;
    private long index;
    private long clockMillis = START_MILLIS;
    private Duration lastTimeout = Duration.ZERO;
    private final NavigableMap<Long, CompletableFuture<Boolean>> waiting = new TreeMap<>();
    private Staleness staleness = FRESH;
    private ClusterView view = HEALTHY;
    private Optional<Supplier<CompletableFuture<Result>>> writes = Optional.empty();
    private Optional<Supplier<CompletableFuture<Void>>> reads = Optional.empty();

    private volatile Runnable beforeQueueRead = () -> {};

    public LocalStore() {
        directory = newDirectory();
        store = KvStore.open(directory.resolve("state"));
        queries = store.queries();
    }

    /** Replaces the store with an empty one. */
    public void reset() {
        // A remaining watch would keep its hub at the old store's revision, so that later watches spin or miss changes. The
        // hub calls this store under its own lock, so this must not hold the store's.
        for (StoreObserver observer : observers) {
            if (observer instanceof WatchHub hub) {
                Hubs.endWatches(hub);
            }
        }
        empty();
    }

    private synchronized void empty() {
        commands.clear();
        beforeQueueRead = () -> {};
        view = HEALTHY;
        writes = Optional.empty();
        reads = Optional.empty();
        offersLeases = false;
        leased = false;
        version = Commands.NEWEST_VERSION;
        clockMillis = START_MILLIS;
        staleness = FRESH;
        waiting.clear();
        if (index > 0) {
            close();
            directory = newDirectory();
            store = KvStore.open(directory.resolve("state"));
            queries = store.queries();
            observers.forEach(store::observe);
            index = 0;
        }
    }

    /** Adds an observer, which survives {@link #reset}. */
    public synchronized LocalStore observedBy(StoreObserver observer) {
        observers.add(observer);
        store.observe(observer);
        return this;
    }

    /** Sets the protocol version that all members support. Until then it is the newest. */
    public synchronized void speak(int newest) {
        version = newest;
    }

    public synchronized void seeCluster(ClusterView seen) {
        view = seen;
    }

    @Override
    public synchronized int agreedVersion() {
        return version;
    }

    public synchronized void answerWritesBy(Supplier<CompletableFuture<Result>> answer) {
        writes = Optional.of(answer);
    }

    public synchronized void answerReadsBy(Supplier<CompletableFuture<Void>> answer) {
        reads = Optional.of(answer);
    }

    /** Runs the action before each read of a lock's queue. It may throw. */
    public void beforeQueueReads(Runnable action) {
        beforeQueueRead = action;
    }

    /** All submitted commands, whether or not they were applied. */
    public synchronized List<Command> commands() {
        return List.copyOf(commands);
    }

    /** Advances the leader's timestamp for later entries. */
    public synchronized void passTime(Duration time) {
        clockMillis += time.toMillis();
    }

    /** Puts a key directly into the store, without an HTTP request. */
    public synchronized StoredValue seed(Bytes key, byte[] value) {
        return seed(Put.newBuilder().setKey(ByteString.copyFrom(key.array())).setValue(ByteString.copyFrom(value)));
    }

    /** Like {@link #seed}, with a new lease. */
    public synchronized StoredValue seedLeased(Bytes key, byte[] value) {
        Result granted = apply(Command.newBuilder()
                .setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(30_000))
                .build());
        return seed(Put.newBuilder()
                .setKey(ByteString.copyFrom(key.array()))
                .setValue(ByteString.copyFrom(value))
                .setLease(granted.getLease().getId()));
    }

    public void remove(String key) {
        apply(Command.newBuilder()
                .setDelete(Delete.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                .build());
    }

    public void revoke(long lease) {
        apply(Command.newBuilder()
                .setLeaseRevoke(LeaseRevoke.newBuilder().setLease(lease))
                .build());
    }

    /** Deletes the history below this revision. */
    public void compact(long revision) {
        apply(Command.newBuilder()
                .setCompact(Compact.newBuilder().setRevision(revision))
                .build());
    }

    private StoredValue seed(Put.Builder put) {
        apply(Command.newBuilder().setPut(put).build());
        return queries.get(Bytes.wrap(put.getKey().toByteArray())).value().orElseThrow();
    }

    /** Applies a command without recording it in {@link #commands}. */
    public synchronized Result apply(Command command) {
        index++;
        Entry entry = new Entry(
                index, HEALTHY.epoch(), EntryKind.COMMAND, clockMillis, Bytes.wrap(command.toByteArray()));
        Result result = store.apply(List.of(entry)).getFirst();
        waiting.headMap(store.revision(), true).values().forEach(reached -> reached.complete(true));
        return result;
    }

    /** Applies the commands as one batch of the log. */
    public synchronized void applyTogether(List<Command> batch) {
        List<Entry> entries = new ArrayList<>();
        for (Command command : batch) {
            index++;
            Bytes encoded = Bytes.wrap(command.toByteArray());
            entries.add(new Entry(index, HEALTHY.epoch(), EntryKind.COMMAND, clockMillis, encoded));
        }
        store.apply(entries);
    }

    /** What the budget for leases reads from this store. */
    public LeaseBudget.Sources leaseSources(LeaseLimit limit) {
        Function<Command, LeaseDemand> demand = command -> LeaseDemand.in(store()).apply(command);
        return new LeaseBudget.Sources(
                limit, () -> (int) demand.apply(Command.getDefaultInstance()).stored(), new FirstOwners(this), demand);
    }

    /** Knows the owners of only the first leases, so that tests with many stay fast. */
    private record FirstOwners(LocalStore store) implements LeaseOwners {
        private Stream<String> all() {
            KvStore opened = store.store();
            return opened.state().migrating()
                    ? Stream.empty()
                    : opened.queries().leases(0, 200).leases().stream().map(LeaseInfo::getOwner);
        }

        @Override
        public int leasesOf(String owner) {
            return (int) all().filter(owner::equals).count();
        }

        @Override
        public List<String> names() {
            return all().distinct().toList();
        }
    }

    public synchronized KvStore store() {
        return store;
    }

    @Override
    public synchronized CompletableFuture<Result> write(Command command, Duration timeout) {
        commands.add(command);
        lastTimeout = timeout;
        return writes.isPresent() ? writes.get().get() : CompletableFuture.completedFuture(apply(command));
    }

    @Override
    public synchronized CompletableFuture<Void> awaitLinearizable(Duration timeout) {
        lastTimeout = timeout;
        return reads.isPresent() ? reads.get().get() : CompletableFuture.completedFuture(null);
    }

    @Override
    public synchronized CompletableFuture<Boolean> awaitRevision(long revision, Duration timeout) {
        lastTimeout = timeout;
        if (store.revision() >= revision) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> reached = new CompletableFuture<>();
        waiting.put(revision, reached);
        return reached.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** How many requests wait for a revision. */
    public synchronized long waitingForRevisions() {
        return waiting.values().stream().filter(future -> !future.isDone()).count();
    }

    @Override
    public synchronized Staleness staleness() {
        return staleness;
    }

    public synchronized void age(Staleness next) {
        staleness = next;
    }

    @Override
    public synchronized CompletableFuture<Boolean> awaitLease(Duration timeout) {
        return awaitLinearizable(timeout).thenApply(_ -> leased);
    }

    @Override
    public synchronized boolean offersLeaseReads() {
        return offersLeases;
    }

    /** Enables lease reads, and sets whether this node holds the leader's lease. */
    public synchronized void offersLeases(boolean holdsOne) {
        offersLeases = true;
        leased = holdsOne;
    }

    @Override
    public void requireMember() {
        // This node is always a member.
    }

    @Override
    public synchronized ClusterView view() {
        return view;
    }

    @Override
    public synchronized VotersSeen votersSeen() {
        return new VotersSeen(3, view.equals(ALONE) ? 1 : 3, 2);
    }

    /** The timeout of the last replication call. */
    public synchronized Duration lastTimeout() {
        return lastTimeout;
    }

    public synchronized Map<String, String> contents() {
        Map<String, String> contents = new TreeMap<>();
        queries.range(RangeQuery.of(KeySpan.ALL, 10_000, Long.MAX_VALUE)).items()
                .forEach(entry -> contents.put(entry.key().toUtf8(), entry.value().toUtf8()));
        return contents;
    }

    private synchronized KvQueries queries() {
        return queries;
    }

    @Override
    public Lookup get(Bytes key) {
        return queries().get(key);
    }

    @Override
    public int valueBytes(Bytes key) {
        return queries().valueBytes(key);
    }

    @Override
    public Optional<Lookup> getCached(Bytes key) {
        return queries().getCached(key);
    }

    @Override
    public long revision() {
        return queries().revision();
    }

    @Override
    public long compactRevision() {
        return queries().compactRevision();
    }

    @Override
    public Lookup get(Bytes key, long revision) {
        return queries().get(key, revision);
    }

    @Override
    public RangePage range(RangeQuery query) {
        return queries().range(query);
    }

    @Override
    public PinnedView pin() {
        return queries().pin();
    }

    @Override
    public History history(Bytes key, OptionalLong before, int limit, long maxBytes) {
        return queries().history(key, before, limit, maxBytes);
    }

    @Override
    public RecentChanges recentChanges(KeySpan span, int limit, long maxBytes) {
        return queries().recentChanges(span, limit, maxBytes);
    }

    @Override
    public FeedPage changes(FeedPosition from, int maxChanges, long maxBytes, Previous previous) {
        return queries().changes(from, maxChanges, maxBytes, previous);
    }

    @Override
    public FeedPage retainedChanges(FeedPosition from, int maxChanges, long maxBytes, Previous previous) {
        return queries().retainedChanges(from, maxChanges, maxBytes, previous);
    }

    @Override
    public FeedPage selectedChanges(FeedSelection selection, FeedPosition from, int maxChanges, long maxBytes, Previous previous) {
        return queries().selectedChanges(selection, from, maxChanges, maxBytes, previous);
    }

    @Override
    public ChangeScan scanChanges(KeySpan span, long from, FeedSelection selection) {
        return queries().scanChanges(span, from, selection);
    }

    @Override
    public QuietCheck quietSince(KeySpan span, long from, FeedSelection selection) {
        return queries().quietSince(span, from, selection);
    }

    @Override
    public Optional<LeaseInfo> lease(long id) {
        return queries().lease(id);
    }

    @Override
    public LeasePage leases(long after, int limit) {
        return queries().leases(after, limit);
    }

    @Override
    public List<Bytes> leaseKeys(long id, Optional<Bytes> after, int limit) {
        return queries().leaseKeys(id, after, limit);
    }

    @Override
    public boolean mayEnd(long lease, Predicate<RequiredPermission> allowed) {
        return queries().mayEnd(lease, allowed);
    }

    @Override
    public LockQueue lock(LockSpace space, Bytes name, int limit) {
        beforeQueueRead.run();
        return queries().lock(space, name, limit);
    }

    @Override
    public LockPage locks(LockSpace space, Bytes prefix, Optional<Bytes> after, int limit) {
        return queries().locks(space, prefix, after, limit);
    }

    @Override
    public Optional<Ticket> ticket(LockSpace space, Bytes name, Bytes owner) {
        return queries().ticket(space, name, owner);
    }

    @Override
    public Optional<Renewable> renewable(LockAcquire ask) {
        return queries().renewable(ask);
    }

    @Override
    public long timeMillis() {
        return queries().timeMillis();
    }

    @Override
    public MigrationPage migration(Migrated what, Bytes after) {
        return queries().migration(what, after);
    }

    @Override
    public OptionalLong revisionAt(long timeMillis) {
        return queries().revisionAt(timeMillis);
    }

    @Override
    public synchronized void close() {
        StoreFailures.crash(store);
        try {
            FileSystemUtils.deleteRecursively(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path newDirectory() {
        try {
            return Files.createTempDirectory("canvass-api-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
