package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compare;
import io.canvass.proto.kv.v1.DeleteRange;
import io.canvass.proto.kv.v1.DueLease;
import io.canvass.proto.kv.v1.Grant;
import io.canvass.proto.kv.v1.LeaseExpire;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.PrincipalDelete;
import io.canvass.proto.kv.v1.PrincipalPut;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.RoleDelete;
import io.canvass.proto.kv.v1.RolePut;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.proto.kv.v1.TokenRotate;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;

import static io.canvass.kv.store.TestLog.acquire;
import static io.canvass.kv.store.TestLog.claimed;
import static io.canvass.kv.store.TestLog.deleteRange;
import static io.canvass.kv.store.TestLog.prefix;
import static io.canvass.kv.store.TestLog.put;
import static io.canvass.kv.store.TestLog.release;
import static org.assertj.core.api.Assertions.assertThat;

/** The work that {@link ApplyCostTest} measures. Each job is {@code n} units of work, so its cost should be proportional to {@code n}. */
final class ApplyJobs {
    private static final long TTL = 60_000;
    private static final int BATCH_ENTRIES = 1000;

    /** @param prepare fills the store for a size, and returns the work to measure */
    record Job(String name, int usual, BiFunction<KvStore, Integer, Runnable> prepare) {
        @Override
        public String toString() {
            return name;
        }
    }

    private ApplyJobs() {}

    static List<Job> keys() {
        return List.of(
                job("put: n keys", 1000, (_, n) -> puts(n)),
                job("put: 100 values of n bytes", 10_000, (_, n) -> each(100, i -> put(key(i), "v".repeat(n)))),
                job("put: n keys with idempotency keys", 1000, (_, n) -> each(n, i -> TestLog.once(key(i), "d", put(key(i), "v")))),
                job("delete: n keys", 1000, (store, n) -> after(store, puts(n), each(n, i -> TestLog.delete(key(i))))),
                job("add: n times to one counter", 1000, (_, n) -> each(n, _ -> TestLog.add("c", 1))),
                job("transaction: 20 with n comparisons and n puts", 50, (_, n) -> each(20, _ -> comparingAndPutting(n))),
                job("range delete: n keys", 1000, (store, n) -> after(store, puts(n), List.of(deleteRange(prefix("q/"))))),
                job("range delete: n keys, in parts", 10_000,
                        (store, n) -> after(store, puts(n), each(Math.ceilDiv(n, ApplyLimits.MAX_DELETED_KEYS), _ -> deletePart()))),
                job("range delete: n prefixes that the same batch wrote", 1000,
                        (_, n) -> each(2 * n, i -> i < n ? put(key(i), "v") : deleteRange(prefix(key(i - n))))),
                job("compact: n times", 1000, (store, n) -> after(store, puts(n), each(n, i -> TestLog.compact(i + 1L)))),
                job("raise revision: n times", 1000, (_, n) -> each(n, _ -> TestLog.raise(1))));
    }

    static List<Job> leases() {
        return List.of(
                job("lease grant: n leases", 1000, (_, n) -> each(n, _ -> TestLog.grant(TTL))),
                job("keep-alive: n leases", 1000, (store, n) -> grant(store, n).stream().map(TestLog::keepAlive).toList()),
                job("revoke: a lease with n keys", 1000, (store, n) -> {
                    long lease = grant(store, 1).getFirst();
                    return after(store, each(n, i -> TestLog.putWithLease(key(i), "v", lease)), List.of(TestLog.revoke(lease)));
                }),
                job("expire: n leases with a key each", 1000, (store, n) -> expire(withKeys(store, n))),
                job("expire: n leases, newest first", 1000, (store, n) -> expire(withKeys(store, n).reversed())));
    }

    /** A queue holds at most {@link ApplyLimits#MAX_WAITERS}, so more waiters fill several queues. */
    static List<Job> locks() {
        return List.of(
                job("lock acquire: n waiters", 1000, (_, n) -> waiters(n)),
                job("lock release: n waiters in turn", 1000, (store, n) -> releases(queue(store, n))),
                job("lock release: n waiters in turn, one queue", 100, (store, n) -> releases(queue(store, n))),
                job("lock withdraw: n waiters, last first", 1000, (store, n) -> {
                    List<Command> releases = releases(queue(store, n));
                    return each(n, i -> claimed(releases.get(i), 1)).reversed();
                }),
                job("lease end: n waiters", 1000, (store, n) -> expire(queue(store, n).stream().map(Ticket::getLease).toList())),
                job("lease end: n waiters, one queue", 100, (store, n) -> expire(queue(store, n).stream().map(Ticket::getLease).toList())),
                job("lease end: n waiters on one lease", 1000, (store, n) -> {
                    long lease = grant(store, 1).getFirst();
                    return after(store, waiters(n).stream().map(waiter -> onLease(waiter, lease)).toList(), List.of(TestLog.revoke(lease)));
                }));
    }

    static List<Job> afterMassDeletions() {
        return List.of(
                job("expire: n leases whose keys were deleted", 1000, (store, n) -> {
                    List<Long> leases = withKeys(store, n);
                    return after(store, List.of(deletePart()), expire(leases));
                }),
                job("range delete: n/100 other prefixes, after n deletions", 10_000,
                        (store, n) -> emptied(store, n, each(n / 100, i -> deleteRange(prefix("jobs/" + i))))),
                job("range delete: the same prefix n/100 times, after n deletions", 10_000,
                        (store, n) -> emptied(store, n, each(n / 100, _ -> deleteRange(prefix("q/"))))),
                job("range delete: put and delete the prefix n/100 times, after n deletions", 10_000,
                        (store, n) -> emptied(store, n, each(n / 50, i -> i % 2 == 0 ? put(key(i * 37), "v") : deleteRange(prefix("q/"))))),
                job("range delete: n keys, and n/10 times again in that batch", 1000,
                        (store, n) -> after(store, puts(n), each(n / 10, _ -> deleteRange(prefix("q/"))))),
                new Job("lock acquire and release: n/10 handovers, after n withdrawals from another lock", 1000,
                        ApplyJobs::handoversBeforeTombstones),
                new Job("read: both ends of a prefix n/100 times, after n deletions", 10_000, ApplyJobs::readsOfBothEnds),
                new Job("read: the lease list n/10 times, after n expiries", 1000, (store, n) -> {
                    run(store, expire(grant(store, n)));
                    return times(n / 10, () -> assertThat(store.queries().leases(0, 10).leases()).isEmpty());
                }),
                new Job("read: a lock's queue n/10 times, after n withdrawals", 1000, (store, n) -> {
                    run(store, List.of(acquire("l", "holder", TTL, true)));
                    comeAndGo(store, "l", n);
                    run(store, List.of(acquire("l", "last", TTL, true)));
                    return times(n / 10,
                            () -> assertThat(store.queries().lock(LockSpace.LOCK, Bytes.ofUtf8("l"), 10).waiting()).hasSize(1));
                }));
    }

    /** Each of these commands copies the table that it changes, because readers share an immutable one. */
    static List<Job> rights() {
        return List.of(
                job("role put: n roles", 100, (_, n) -> each(n, ApplyJobs::role)),
                job("role delete: n roles", 100, (store, n) -> after(store, each(n, ApplyJobs::role),
                        each(n, i -> Command.newBuilder().setRoleDelete(RoleDelete.newBuilder().setName("r" + i)).build()))),
                job("principal put: n tokens", 1000, (store, n) -> after(store, List.of(role(0)), each(n, ApplyJobs::token))),
                job("token rotate: 100 of n tokens", 1000, (store, n) -> withTokens(store, n, each(100, i ->
                        Command.newBuilder().setTokenRotate(TokenRotate.newBuilder().setName("t" + i).setTokenHash(hash(-i))).build()))),
                job("principal delete: 100 of n tokens", 1000, (store, n) -> withTokens(store, n, each(100, i ->
                        Command.newBuilder().setPrincipalDelete(PrincipalDelete.newBuilder().setName("t" + i)).build()))));
    }

    private static Job job(String name, int usual, BiFunction<KvStore, Integer, List<Command>> commands) {
        return new Job(name, usual, (store, n) -> {
            List<Command> measured = commands.apply(store, n);
            List<Entry> entries = TestLog.entries(store.state().appliedIndex() + 1, measured);
            return () -> apply(store, entries);
        });
    }

    private static List<Result> run(KvStore store, List<Command> commands) {
        return apply(store, TestLog.entries(store.state().appliedIndex() + 1, commands));
    }

    private static List<Result> apply(KvStore store, List<Entry> entries) {
        List<Result> results = IntStream.range(0, Math.ceilDiv(entries.size(), BATCH_ENTRIES))
                .mapToObj(i -> entries.subList(i * BATCH_ENTRIES, Math.min(entries.size(), (i + 1) * BATCH_ENTRIES)))
                .flatMap(batch -> store.apply(batch).stream())
                .toList();
        assertThat(results.stream().filter(Result::hasRefused).findFirst()).isEmpty();
        return results;
    }

    private static <T> List<T> each(int count, IntFunction<T> one) {
        return IntStream.range(0, count).mapToObj(one).toList();
    }

    private static Runnable times(int count, Runnable work) {
        return () -> IntStream.range(0, count).forEach(_ -> work.run());
    }

    private static List<Command> after(KvStore store, List<Command> setup, List<Command> measured) {
        run(store, setup);
        return measured;
    }

    private static List<Command> emptied(KvStore store, int keys, List<Command> measured) {
        run(store, puts(keys));
        return after(store, each(keys, i -> TestLog.delete(key(i))), measured);
    }

    private static String key(int i) {
        return "q/" + (1_000_000_000 + i);
    }

    private static List<Command> puts(int count) {
        return each(count, i -> put(key(i), "v"));
    }

    private static Command deletePart() {
        return Command.newBuilder().setDeleteRange(DeleteRange.newBuilder().setRange(prefix("q/")).setPartial(true)).build();
    }

    private static Command comparingAndPutting(int keys) {
        Txn.Builder txn = Txn.newBuilder();
        for (Command put : puts(keys)) {
            txn.addCompare(Compare.newBuilder().setKey(put.getPut().getKey()).setRelation(Compare.Relation.NOT_EQUAL).setVersion(1000));
            txn.addThen(Operation.newBuilder().setPut(put.getPut()));
        }
        return Command.newBuilder().setTxn(txn).build();
    }

    private static Runnable readsOfBothEnds(KvStore store, int keys) {
        run(store, emptied(store, keys, List.of(put(key(keys / 2), "v"))));
        RangeQuery first = RangeQuery.of(KeySpan.prefix(Bytes.ofUtf8("q/")), 1, 1000);
        return times(keys / 100, () -> {
            assertThat(store.queries().range(first).items()).hasSize(1);
            assertThat(store.queries().range(first.ordered(RangeQuery.Order.DESCENDING)).items()).hasSize(1);
        });
    }

    private static List<Long> grant(KvStore store, int count) {
        return run(store, each(count, _ -> TestLog.grant(TTL))).stream().map(result -> result.getLease().getId()).toList();
    }

    private static List<Long> withKeys(KvStore store, int count) {
        List<Long> leases = grant(store, count);
        run(store, each(count, i -> TestLog.putWithLease(key(i), "v", leases.get(i))));
        return leases;
    }

    /** Like the leader, expires up to 1000 leases per entry. */
    private static List<Command> expire(List<Long> leases) {
        return each(Math.ceilDiv(leases.size(), 1000), i -> {
            LeaseExpire.Builder expire = LeaseExpire.newBuilder().setEpoch(TestLog.EPOCH);
            leases.stream().skip(i * 1000L).limit(1000).forEach(id -> expire.addDue(DueLease.newBuilder().setLease(id)));
            return Command.newBuilder().setLeaseExpire(expire).build();
        });
    }

    private static String lock(int waiter) {
        return "l" + waiter / ApplyLimits.MAX_WAITERS;
    }

    private static List<Command> waiters(int count) {
        return each(count, i -> claimed(acquire(lock(i), "o" + i, TTL, true), 1));
    }

    private static Command onLease(Command acquire, long lease) {
        return acquire.toBuilder().setLockAcquire(acquire.getLockAcquire().toBuilder().setLease(lease)).build();
    }

    private static List<Ticket> queue(KvStore store, int count) {
        return tickets(run(store, waiters(count)));
    }

    private static List<Ticket> tickets(List<Result> results) {
        return results.stream().map(one -> one.hasLockTaken() ? one.getLockTaken().getTicket() : one.getLockQueued().getTicket()).toList();
    }

    private static List<Command> releases(List<Ticket> tickets) {
        return each(tickets.size(), i -> release(lock(i), tickets.get(i).getToken()));
    }

    private static void comeAndGo(KvStore store, String lock, int waiters) {
        for (int done = 0; done < waiters; done += 100) {
            List<Ticket> tickets = tickets(run(store, each(100, i -> acquire(lock, "o" + i, TTL, true))));
            run(store, tickets.stream().map(ticket -> release(lock, ticket.getToken())).toList());
        }
    }

    /** The lock passes to its only waiter each time, and the other lock's deleted tickets follow in storage. */
    private static Runnable handoversBeforeTombstones(KvStore store, int deleted) {
        comeAndGo(store, "z", deleted);
        return () -> {
            long holder = tickets(run(store, List.of(acquire("l", "first", TTL, true)))).getFirst().getToken();
            for (int i = 0; i < deleted / 10; i++) {
                long waiter = tickets(run(store, List.of(acquire("l", "o" + i, TTL, true)))).getFirst().getToken();
                run(store, List.of(release("l", holder)));
                holder = waiter;
            }
        };
    }

    private static Command role(int i) {
        Grant.Builder read = Grant.newBuilder().setRight(Right.READ.wire());
        return Command.newBuilder().setRolePut(RolePut.newBuilder().setName("r" + i).addGrant(read)).build();
    }

    private static List<Command> withTokens(KvStore store, int count, List<Command> measured) {
        run(store, List.of(role(0)));
        return after(store, each(count, ApplyJobs::token), measured);
    }

    private static Command token(int i) {
        return Command.newBuilder().setPrincipalPut(PrincipalPut.newBuilder().setName("t" + i).setTokenHash(hash(i)).addRole("r0")).build();
    }

    private static ByteString hash(int i) {
        return ByteString.copyFrom(ByteBuffer.allocate(32).putInt(i).array());
    }
}
