package io.canvass.kv.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.DamagedStateException;
import io.canvass.kv.store.model.EmptyStartState;
import io.canvass.kv.store.model.EntryFaultException;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.LockName;
import io.canvass.kv.store.model.MigratingException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreLimits;
import io.canvass.kv.store.model.StoreState;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.StateMachine;
import org.rocksdb.RocksDBException;

/**
 * The key-value state machine: etcd's data model in a dedicated RocksDB database. See {@code docs/design/storage.md}.
 *
 * <p><b>Durability.</b> Writes skip RocksDB's WAL, because the Raft log serves that purpose. After a crash, the store
 * is consistent as of {@link #appliedIndex}, and the log is replayed from there. {@link #flush}, {@link #checkpoint}
 * and {@link #close} make everything applied durable.
 *
 * <p><b>Threads.</b> Calls to {@link #apply}, {@link #checkpoint}, {@link #install} and {@link #close} must not
 * overlap. Reads and {@link #flush} may run on any thread. A read never sees a partial batch, and sees every batch
 * applied before it began.
 *
 * <p><b>Errors.</b> A {@link StoreException} from {@code apply} is fatal. If the entry caused it, the state is
 * unchanged. If the write failed, the in-memory state is unknown, so the store rejects further writes and does not
 * flush on close.
 */
public final class KvStore implements StateMachine<Result>, KvReader {
    /** Replaces the result of an entry that triggered a bug. This replica cannot tell the client what the others did. */
    public static final Result OUTCOME_UNKNOWN = Result.newBuilder().setRevision(-1).build();

    private final StateDirectories directories;
    private final RocksDbOptions rocksOptions;
    private final StoreLimits limits;
    private final StateDirectories.Trace trace;
    private final StateSamples samples = new StateSamples();
    private final StoreStatus status;
    private final ActiveDatabase active;
    private final StateSpace space;
    private final LongSupplier upkeepClock;

    private final AtomicReference<StoreState> state;
    private volatile AuthState auth;
    private volatile EmptyStartState emptyStart;
    private volatile long format;
    private volatile long durableIndex;
    private volatile LongSupplier freedRevision = () -> 0;
    private long unflushedBytes;

    private final List<StoreObserver> observers = new CopyOnWriteArrayList<>();
    /** See {@link PinnedView#keepHistory}. */
    final Set<PinnedView> keepingHistory = new CopyOnWriteArraySet<>();
    private final RefusedEntries refusedEntries = new RefusedEntries();
    private final Reclamation reclamation;
    private final BlockSplitter splitter;
    private final KvQueries queries = new Queries(this);
    private final StoreReads reads;

    private KvStore(
            Host host, StateDirectories directories, RocksDbOptions rocksOptions, StoreLimits limits,
            StateDirectories.Trace trace) {
        this.reads = new StoreReads(host);
        this.space = rocksOptions.spaceOf(directories.root());
        this.upkeepClock = host::nanoTime;
        this.directories = directories;
        this.rocksOptions = rocksOptions;
        this.limits = limits;
        this.trace = trace;
        this.status = new StoreStatus(directories.root());
        Path directory = directories.active().orElse(directories.first());
        Database database = openDatabase(directories, directory, rocksOptions);
        try {
            active = new ActiveDatabase(directory, database);
            state = new AtomicReference<>(database.state(database.latest()));
            auth = loadAuth(database);
            emptyStart = Restarts.emptyStart(database);
            format = database.newestFormat();
            // There is no WAL, so everything found at startup is durable.
            durableIndex = state.get().appliedIndex();
            samples.replaced(state.get());
            directories.removeAllBut(directory);
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
        reclamation = new Reclamation(host, active, status, state::get, this::neededRevision);
        splitter = new BlockSplitter(host, active, status);
        startUpkeep(database);
        reclamation.beginIfDue();
    }

    /** Like {@link #open(Path, StoreLimits)}, with {@link StoreLimits#DEFAULT}. */
    public static KvStore open(Path directory) {
        return open(directory, StoreLimits.DEFAULT);
    }

    /**
     * Opens or creates the store in {@code directory}, and cleans up after any crash.
     *
     * @throws StoreException if the store is in use, unreadable or in a newer format; nothing is changed
     */
    public static KvStore open(Path directory, StoreLimits limits) {
        return open(Host.SYSTEM, directory, limits);
    }

    /** Opens the store of a node, whose host runs the thread that deletes compacted history. */
    public static KvStore open(Host host, Path directory, StoreLimits limits) {
        return open(host, directory, limits, StateDirectories.Trace.NONE, StateSpace.of(directory));
    }

    static KvStore open(Path directory, StoreLimits limits, StateDirectories.Trace trace) {
        return open(Host.SYSTEM, directory, limits, trace, StateSpace.of(directory));
    }

    static KvStore open(Host host, Path directory, StoreLimits limits, StateDirectories.Trace trace, StateSpace space) {
        StateDirectories directories = new StateDirectories(directory, trace);
        directories.createRoot();
        RocksDbOptions rocksOptions = new RocksDbOptions(limits, _ -> space);
        try {
            return new KvStore(host, directories, rocksOptions, limits, trace);
        } catch (RuntimeException e) {
            rocksOptions.close();
            throw e;
        }
    }

    private void startUpkeep(Database database) {
        database.upkeep().start(status, upkeepClock);
        freedRevision = database.upkeep()::freedRevision;
        database.countTable().start(state.get(), CountTable.Sizes.DEFAULT);
        splitter.beginIfDue(database);
    }

    private static AuthState loadAuth(Database from) {
        long revision = from.systemState(from.latest()).map(system -> system.authRevision).orElse(0L);
        return revision == 0 ? AuthState.EMPTY : AuthRows.load(from, from.latest(), revision);
    }

    private static Database openDatabase(StateDirectories directories, Path directory, RocksDbOptions rocksOptions) {
        if (directories.active().isEmpty()) {
            Database created = Database.create(directory, rocksOptions);
            try {
                directories.activate(directory);
                return created;
            } catch (RuntimeException e) {
                created.close();
                throw e;
            }
        }
        Database opened = Database.open(directory, rocksOptions);
        // Check again under RocksDB's lock: another process may have installed a snapshot meanwhile.
        if (!directories.active().equals(Optional.of(directory))) {
            opened.close();
            throw new StoreException("The state store of " + directory + " is in use by another process. Stop the other"
                    + " one first.");
        }
        return opened;
    }

    /** The last index known to be durable. {@link #state} has the in-memory applied index. */
    @Override
    public long appliedIndex() {
        return durableIndex;
    }

    @Override
    public long timeMillis() {
        return queries.timeMillis();
    }

    /** The current applied index, revision and state hash. May be called from any thread. */
    public StoreState state() {
        return state.get();
    }

    /**
     * The hash over all applied changes. To compare replicas, take the hash and the index from one call of
     * {@link #state}.
     */
    public long stateHash() {
        return state.get().stateHash();
    }

    /** The current roles and principals. May be called from any thread. */
    public AuthState auth() {
        return auth;
    }

    /** May be called from any thread. */
    public EmptyStartState emptyStart() {
        return emptyStart;
    }

    /** May be called from any thread. */
    public long keyCount() {
        return state.get().keyCount();
    }

    @Override
    public long revision() {
        return state.get().revision();
    }

    @Override
    public long compactRevision() {
        return state.get().compactRevision();
    }

    /**
     * {@inheritDoc}
     *
     * @throws StoreException see {@link #apply(List, LongPredicate)}
     */
    @Override
    public List<Result> apply(List<Entry> entries) {
        List<Result> results = new ArrayList<>(entries.size());
        while (results.size() < entries.size()) {
            results.addAll(apply(entries.subList(results.size(), entries.size()), _ -> true));
        }
        return results;
    }

    /**
     * {@inheritDoc}
     *
     * <p>Applies as many entries as the memory limit of {@link CommandBatch} allows. The result of an entry that triggers
     * a bug is {@link #OUTCOME_UNKNOWN}.
     *
     * @throws StoreException if the state cannot be read or written, or if an entry is out of order or unknown to this
     *     release, in which case nothing is applied
     */
    @Override
    public List<Result> apply(List<Entry> entries, LongPredicate awaited) {
        return entries.isEmpty()
                ? List.of()
                : status.watch(() -> active.use(database -> applySome(database, entries, awaited)));
    }

    private List<Result> applySome(Database database, List<Entry> entries, LongPredicate awaited) {
        status.requireWritable();
        try {
            return applyRun(database, entries, batch -> batch.fill(entries, awaited));
        } catch (EntryFaultException fault) {
            // Nothing was written. Reapply the earlier entries, and deal with this one when it is first in a batch.
            List<Entry> before = entries.subList(
                    0, Math.toIntExact(fault.entry().index() - entries.getFirst().index()));
            if (!before.isEmpty()) {
                return applySome(database, before, awaited);
            }
            applyWithoutResult(database, fault);
            return List.of(OUTCOME_UNKNOWN);
        }
    }

    /** Only the replica with the waiting client builds a result, so a bug there must not decide whether the entry is skipped. */
    private void applyWithoutResult(Database database, EntryFaultException fault) {
        List<Entry> only = List.of(fault.entry());
        try {
            applyRun(database, only, batch -> batch.fill(only, _ -> false));
            RefusedEntries.logLostResult(fault);
        } catch (EntryFaultException again) {
            refuse(database, again);
        }
    }

    /** Applies leading entries to a batch and returns their results. */
    private interface Filling {
        List<Result> fill(CommandBatch batch) throws EntryFaultException;
    }

    private List<Result> applyRun(Database database, List<Entry> entries, Filling filling) throws EntryFaultException {
        StoreState before = state.get();
        try (CommandBatch batch = new CommandBatch(database, before, auth, samples)) {
            List<Result> results = filling.fill(batch);
            AuthState authBefore = auth;
            commit(database, batch, entries.subList(0, results.size()));
            format = database.newestFormat();
            tell(before, state.get(), batch, authBefore);
            return results;
        }
    }

    private void refuse(Database database, EntryFaultException fault) {
        try {
            applyRun(database, List.of(fault.entry()), batch -> {
                batch.refuse(fault.entry());
                return List.of(OUTCOME_UNKNOWN);
            });
            refusedEntries.add(fault);
            // Flush, so that a later release that can apply the entry does not replay it after a restart.
            flushAll(database);
        } catch (EntryFaultException e) {
            throw new IllegalStateException("Skipping an entry failed unexpectedly", e);
        }
    }

    /** Alarms about entries that were skipped because of a bug, and about a migration. May be called from any thread. */
    public List<Alarm> alarms() {
        List<Alarm> alarms = new ArrayList<>(refusedEntries.alarms());
        if (state.get().migrating()) {
            alarms.add(Alarm.newBuilder().setCode("MIGRATING").setDetail(MigratingException.IN_PROGRESS).build());
        }
        return alarms;
    }

    /** The protocol version that this state needs. No I/O. */
    public int versionInUse() {
        return Formats.protocolOf(format());
    }

    /** One of {@link Formats}. */
    long format() {
        return format;
    }

    private void tell(StoreState before, StoreState applied, CommandBatch batch, AuthState authBefore) {
        List<Long> tickets = batch.changedTickets();
        for (StoreObserver observer : observers) {
            if (batch.auth() != authBefore) {
                observer.authChanged(batch.auth());
            }
            if (batch.feed().covers(before, applied)) {
                observer.changed(before.revision(), batch.feed()::revisions);
            }
            observer.applied(applied, batch.leaseChanges());
            if (!tickets.isEmpty()) {
                observer.ticketsChanged(tickets);
                observer.turnsCame(batch.turns());
            }
        }
    }

    private void commit(Database database, CommandBatch batch, List<Entry> entries) {
        try {
            long compacted = state.get().compactRevision();
            StoreState applied = batch.commit();
            auth = batch.auth();
            emptyStart = batch.emptyStart().orElse(emptyStart);
            publish(applied);
            if (state.get().compactRevision() > compacted) {
                reclamation.begin();
            }
            splitter.beginIfDue(database);
            long bytes = 0;
            for (Entry entry : entries) {
                bytes += entry.sizeBytes();
            }
            // A later restore reads the stored revision, so that it never goes back. So a raise is flushed at once.
            unflushedBytes += batch.hasRaised() ? limits.replayBytes() : bytes;
            space.applied(bytes);
            if (unflushedBytes >= limits.replayBytes() && database.tryBeginFlush()) {
                unflushedBytes = 0;
            }
        } catch (RocksDBException e) {
            throw status.failed("The entries from index " + entries.getFirst().index() + " to " + entries.getLast().index()
                    + " could not be written to the state store", e);
        }
    }

    /** A reader's snapshot may include a batch that the apply thread has not published yet, so both may publish it. */
    private void publish(StoreState seen) {
        state.accumulateAndGet(seen, StoreState::later);
    }

    /** The revision up to which compacted history is deleted. It can lag behind the compact revision. */
    public long reclaimedRevision() {
        return readEvenIfMigrating((source, view) -> source.reclaimed(view.options()));
    }

    /**
     * The history up to this revision will give no more space back. It lags behind {@link #reclaimedRevision} during a
     * rewrite, and while a backup or snapshot keeps the files on a nearly full disk. No I/O.
     */
    public long freedRevision() {
        return freedRevision.getAsLong();
    }

    public StateSpace space() {
        return space;
    }

    /** Whether the disk has space for a flush, whose failure would be fatal. Asks the operating system. */
    public boolean canFlush() {
        return active.use(database -> {
            try {
                database.budget().measure();
                return database.canFlush();
            } catch (RocksDBException e) {
                throw Database.cannotRead(e);
            }
        });
    }

    @Override
    public void admitSnapshot(long bytes) throws IOException {
        space.admit(bytes);
    }

    /**
     * Rewrites all files in the background, which frees the space of the history up to {@link #reclaimedRevision}.
     *
     * @return a future that fails with a {@link StoreException} if the rewrite does, which leaves the store usable
     */
    public CompletableFuture<Void> rewriteFiles() {
        return active.use(database -> database.upkeep().rewriteAll());
    }

    /** Sets the watched ranges. Their idle watchers must be able to resume, however many nearby keys are deleted. */
    public void keepDeletionsApartFrom(List<KeySpan> watched) {
        reclamation.watched(watched);
    }

    /** See {@link Reclamation#intactRevision}. */
    long intactRevision() {
        return reclamation.intactRevision();
    }

    private long neededRevision() {
        long kept = keepingHistory.stream().mapToLong(PinnedView::revision).min().orElse(Long.MAX_VALUE);
        return observers.stream().mapToLong(StoreObserver::neededRevision).reduce(kept, Math::min);
    }

    @Override
    public boolean hasWaiters() {
        return observers.stream().anyMatch(StoreObserver::hasWaiters);
    }

    /** Registers an observer. Do not call this while a batch is being applied. */
    public void observe(StoreObserver observer) {
        observers.add(observer);
    }

    /**
     * {@inheritDoc}
     *
     * @throws DamagedStateException if damage was found, now or before
     */
    @Override
    public Lookup get(Bytes key) {
        return getCached(key).orElseGet(() -> reads.run(() -> status.watch(() -> active.use(database -> lookUp(database, key)))));
    }

    @Override
    public Optional<Lookup> getCached(Bytes key) {
        StoreState now = state.get();
        return status.isSound() && !now.migrating()
                ? active.tryUse(database -> database.recent().get(key, now.revision()))
                : Optional.empty();
    }

    /** Caches no value, because the caller is about to replace it. */
    @Override
    public int valueBytes(Bytes key) {
        return active.tryUse(database -> database.recent().valueBytes(key)).orElseGet(() -> read((database, view) -> {
            KeyState found = database.keyState(view.options(), key.array());
            return found.exists() ? Reads.valueBytes(database, view.options(), key, found.modRevision()) : 0;
        }));
    }

    private Lookup lookUp(Database database, Bytes key) {
        status.requireReadable();
        while (true) {
            StoreState now = state.get();
            now.requireVisible();
            long revision = now.revision();
            Optional<StoredValue> found = Reads.get(database, key, revision);
            if (state.get().compactRevision() <= revision) {
                Lookup lookup = new Lookup(revision, found);
                database.recent().read(key, lookup);
                return lookup;
            }
            // That revision was compacted during the read. Retry at the current one.
        }
    }

    /** Returns the owner's ticket for a lock or election, whether it is holding or waiting. */
    public Optional<Ticket> ticket(LockSpace space, Bytes name, Bytes owner) {
        LockName lock = new LockName((byte) space.getNumber(), name.array());
        return read((source, view) -> SystemReads.ticket(source, view.options(), lock, owner.array()));
    }

    /** The lease time of the last checkpoint. */
    public CheckpointTime checkpointTime() {
        return readEvenIfMigrating((source, view) -> source
                .get(source.system(), view.options(), SystemLayout.checkpointTime())
                .map(CheckpointTime::decode)
                .orElse(CheckpointTime.NONE));
    }

    /** One object for each read that a virtual thread is making now. May be called from any thread. */
    public Set<?> readsInProgress() {
        return reads.inProgress();
    }

    /** The full read interface. */
    public KvQueries queries() {
        return queries;
    }

    /**
     * Runs a read on a consistent snapshot of the store.
     *
     * @throws MigratingException during a migration
     */
    <T> T read(BiFunction<Database, ReadView, T> reading) {
        return readEvenIfMigrating((database, view) -> {
            view.state().requireVisible();
            return reading.apply(database, view);
        });
    }

    <T> T readEvenIfMigrating(BiFunction<Database, ReadView, T> reading) {
        return reads.run(() -> status.watch(() -> active.use(database -> readOne(database, reading))));
    }

    private <T> T readOne(Database database, BiFunction<Database, ReadView, T> reading) {
        status.requireReadable();
        try (ReadView view = new ReadView(database)) {
            // Otherwise this thread's next read could see an older revision.
            publish(view.state());
            return reading.apply(database, view);
        }
    }

    /** The state hash at this log index, if it is still remembered. May be called from any thread. */
    public Optional<Long> hashAt(long index) {
        return samples.at(index);
    }

    /**
     * Hashes to compare with other replicas: the current one, and up to {@value StateSamples#SPARSE} at indexes that
     * all replicas sample. May be called from any thread.
     */
    public List<StateSample> samples() {
        List<StateSample> all = new ArrayList<>(samples.sparse());
        StoreState now = state.get();
        all.add(new StateSample(now.appliedIndex(), now.stateHash()));
        return all;
    }

    /** Describes any damage found, after which all reads and writes fail. May be called from any thread. */
    public Optional<String> damage() {
        return status.damage();
    }

    /** Sets a listener that runs once, on the thread that finds damage. It must not throw. */
    public void onDamage(Consumer<String> listener) {
        status.onDamage(listener);
    }

    /**
     * Marks the state as damaged, which persists across restarts. Blocks on the disk. May be called from any thread.
     *
     * @param why a sentence for the operator
     */
    public void markDamaged(String why) {
        status.found(why);
    }

    /**
     * Verifies the checksums of all SST files while the store is in use, and marks the state as damaged if one is
     * wrong. May be called from any thread.
     *
     * @param bytesPerSecond the read rate limit; positive
     * @param stopped polled periodically; returning true cancels the scrub
     * @return the number of files verified
     * @throws DamagedStateException if a file is corrupt
     * @throws StoreException if a file cannot be read
     */
    public int scrub(long bytesPerSecond, BooleanSupplier stopped) throws InterruptedException {
        try {
            return new Scrub(bytesPerSecond, stopped).run(active.use(Database::tables));
        } catch (DamagedStateException e) {
            status.found(String.valueOf(e.getMessage()));
            throw e;
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>The copy shares its SST files with this store, so corruption in it marks the store as damaged too. The
     * path may also be one file of a copy.
     */
    @Override
    public void verify(Path copy) {
        status.watch(() -> {
            Scrub.verifyAll(copy);
            return copy;
        });
    }

    /** The approximate size of the files plus unflushed writes. Thread-safe and cheap enough for a metric. */
    public long sizeBytes() {
        return active.use(Database::sizeBytes);
    }

    @Override
    public long flush() {
        return status.watch(() -> active.use(this::flushAll));
    }

    private long flushAll(Database database) {
        status.requireWritable();
        try {
            // An index is published only after its batch is written, so the flush includes it.
            long index = state.get().appliedIndex();
            database.flush();
            raiseDurableIndex(index);
            return index;
        } catch (RocksDBException e) {
            throw status.failed("The applied entries could not be flushed to disk", e);
        }
    }

    private synchronized void raiseDurableIndex(long index) {
        durableIndex = Math.max(durableIndex, index);
    }

    /**
     * {@inheritDoc}
     *
     * <p>Also flushes this store. SST files are hard-linked if the file system allows it.
     *
     * @param directory an empty directory, or a new path whose parent exists
     * @throws StoreException if the directory is unsuitable or copying fails; no copy is left behind
     */
    @Override
    public void checkpoint(Path directory) {
        flush();
        unflushedBytes = 0;
        active.use(database -> {
            StateDirectories.copyTo(directory, database);
            database.upkeep().wake();
            return directory;
        });
    }

    /**
     * {@inheritDoc}
     *
     * <p>Reads continue during the installation. The copy is not modified and may be deleted afterwards.
     *
     * @throws StoreException if the copy is incomplete, in a newer format or older than this store, which leaves the
     *     state unchanged; or if the switch fails, after which the store rejects writes
     */
    @Override
    public void install(Path directory) {
        active.use(database -> {
            status.requireWritable();
            return database;
        });
        Path former = active.directory();
        Path staged = directories.stage(directory, former);
        Database incoming = openStaged(staged);
        trace.reached(StateDirectories.Trace.Step.OPENED);
        try {
            directories.activate(staged);
        } catch (RuntimeException e) {
            incoming.close();
            throw status.failed("A copy of the state could not be installed", e);
        }
        switchTo(staged, incoming);
        startUpkeep(incoming);
        trace.reached(StateDirectories.Trace.Step.SWITCHED);
        StoreState installed = state.get();
        AuthState installedAuth = auth;
        observers.forEach(observer -> {
            observer.authChanged(installedAuth);
            observer.installed(installed);
        });
        reclamation.beginIfDue();
        directories.remove(former);
    }

    /** Opens the copy before activating it, so that an unusable copy cannot replace the current state. */
    private Database openStaged(Path staged) {
        Optional<Database> opened = Optional.empty();
        try {
            Database incoming = Database.openCopy(staged, rocksOptions);
            opened = Optional.of(incoming);
            long index = incoming.state(incoming.latest()).appliedIndex();
            if (index < state.get().appliedIndex()) {
                throw new StoreException("Cannot install the received copy of the state. It is at log index " + index
                        + ", but this store is already at index " + state.get().appliedIndex() + ". The state is unchanged.");
            }
            return incoming;
        } catch (RuntimeException e) {
            opened.ifPresent(Database::close);
            directories.remove(staged);
            throw e;
        }
    }

    private void switchTo(Path staged, Database incoming) {
        active.replace(staged, incoming, () -> {
            auth = loadAuth(incoming);
            emptyStart = Restarts.emptyStart(incoming);
            format = incoming.newestFormat();
            state.set(incoming.state(incoming.latest()));
            samples.replaced(state.get());
            reclamation.replaced();
            durableIndex = state.get().appliedIndex();
            unflushedBytes = 0;
        });
    }

    /** Makes everything applied durable, then closes. Waits for reads that have begun. A second call does nothing. */
    @Override
    public void close() {
        try {
            if (active.useIfOpen(database -> status.isSound())) {
                flush();
            }
        } finally {
            closeWithoutFlush();
        }
    }

    /** Leaves the disk as a process crash would. */
    void closeWithoutFlush() {
        active.close(rocksOptions::close);
    }
}
