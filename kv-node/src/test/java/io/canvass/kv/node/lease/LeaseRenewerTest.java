package io.canvass.kv.node.lease;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.replication.FakeRaft;
import io.canvass.kv.node.replication.LoopbackPeers;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.LeaseChange;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.AuthState;
import io.canvass.proto.kv.v1.Authority;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Grant;
import io.canvass.proto.kv.v1.LeaseExpire;
import io.canvass.proto.kv.v1.LeaseRenew;
import io.canvass.proto.kv.v1.LeasesGrpc;
import io.canvass.proto.kv.v1.PrincipalDelete;
import io.canvass.proto.kv.v1.PrincipalPut;
import io.canvass.proto.kv.v1.RenewRequest;
import io.canvass.proto.kv.v1.RenewResponse;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Right;
import io.canvass.proto.kv.v1.RolePut;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.ReadIndex;
import io.canvass.raft.core.ReadOffer;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.Leadership;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The follower kv-1 renews at the leader kv-0, with real stores and sockets. */
@Timeout(60)
@Tag("gate")
class LeaseRenewerTest {
    private static final long EPOCH = 7;
    private static final long TTL_MILLIS = 10_000;
    private static final Command RENEWAL = LeaseCommands.renewal(List.of(1L));

    private final AtomicLong millis = new AtomicLong();
    private final LoopbackPeers peers = new LoopbackPeers();
    private final FakeRaft raft = new FakeRaft(Statuses.follower().get());
    private final RenewalCalls calls = new RenewalCalls(peers, Statuses.CLUSTER, raft.status().self());
    private final FakeRaft leaderRaft = new FakeRaft(Statuses.leader().get());
    private Node leader;
    private Node follower;

    private final class Node {
        final LeaseTimes times = new LeaseTimes(() -> TimeUnit.MILLISECONDS.toNanos(millis.get()));
        final KvStore store;
        long epoch = EPOCH;

        Node(Path directory) {
            store = KvStore.open(directory);
            times.attach(store);
        }

        Result apply(Command command) {
            Entry entry = new Entry(store.state().appliedIndex() + 1, epoch, EntryKind.COMMAND, 1, Bytes.wrap(command.toByteArray()));
            return store.apply(List.of(entry)).getFirst();
        }
    }

    @BeforeEach
    void aLeaseHasASecondLeft(@TempDir Path directory) {
        leader = new Node(directory.resolve("leader"));
        follower = new Node(directory.resolve("follower"));
        leader.times.clock().lead(EPOCH, 0, 1);
        LeaseService service = new LeaseService(leader.times);
        service.attach(Statuses.CLUSTER, leaderRaft);
        peers.serve("kv-0", service);
        commit(LeaseCommands.grant(1, TTL_MILLIS));
        millis.set(TTL_MILLIS - 1000);
    }

    @AfterEach
    void close() {
        peers.close();
        leader.store.close();
        follower.store.close();
    }

    private Result commit(Command command) {
        follower.apply(command);
        return leader.apply(command);
    }

    private Optional<Result> renew(Command command) {
        raft.readAnswers(CompletableFuture.completedFuture(0L));
        return new LeaseRenewer(follower.times, raft, calls).renew(command).join();
    }

    private long leftMillis(long lease) {
        return TimeUnit.NANOSECONDS.toMillis(leader.times.remainingNanos(lease).orElseThrow());
    }

    @Test
    void aFullBatchRestartsTheRemainingTimeAndAnswersAsTheLogWould() {
        List<Long> ids = LongStream.rangeClosed(1, ApplyLimits.MAX_RENEWED_LEASES + 1).boxed().toList();
        ids.forEach(id -> commit(LeaseCommands.grant(id, id)));
        assertThat(renew(LeaseCommands.renewal(ids))).isEmpty();
        Command full = LeaseCommands.renewal(ids.subList(0, ApplyLimits.MAX_RENEWED_LEASES));

        Optional<Result> renewed = renew(full);

        assertThat(leftMillis(1)).isEqualTo(TTL_MILLIS);
        assertThat(renewed).contains(commit(full));
    }

    @Test
    void afterAProposedExpiryOnlyAnEntryRenews() {
        millis.set(TTL_MILLIS);
        LeaseExpire expiry = leader.times.clock().due(leader.times.nanoTime(), OptionalLong.empty(), 1).orElseThrow();
        assertThat(renew(RENEWAL)).isEmpty();

        var _ = leader.times.during(RENEWAL, () -> CompletableFuture.failedFuture(FakeRaft.led(ReplicaKey.NONE)));
        assertThat(renew(RENEWAL)).as("after a write that failed").isEmpty();
        leader.times.installed(leader.store.state());
        assertThat(renew(RENEWAL)).as("after a snapshot").isEmpty();

        commit(RENEWAL);
        commit(Command.newBuilder().setLeaseExpire(expiry).build());
        assertThat(renew(RENEWAL)).isPresent();
    }

    /** The leader and this follower are a majority. */
    private void offerReadIndex() {
        ReadIndex answer = new ReadIndex(raft.leadership().epoch(), 1, 2);
        leaderRaft.offers(Optional.of(new ReadOffer(Statuses.replica(0), Statuses.CONFIGURATION, answer)));
    }

    @Test
    void aFollowerReadsSeparatelyOnlyWhileAnswersLackTheIndexAsThoseOfProtocol15Do() {
        LeaseRenewer renewer = new LeaseRenewer(follower.times, raft, calls);
        IntSupplier reads = () -> {
            int before = raft.reads();
            raft.readAnswers(CompletableFuture.completedFuture(0L));
            assertThat(renewer.renew(RENEWAL).join()).isPresent();
            return raft.reads() - before;
        };
        assertThat(IntStream.generate(reads).limit(2)).containsExactly(1, 1);

        offerReadIndex();
        assertThat(IntStream.generate(reads).limit(3)).containsExactly(1, 0, 0);

        leaderRaft.offers(Optional.empty());
        assertThat(IntStream.generate(reads).limit(2)).containsExactly(1, 1);
    }

    @Test
    void aLeaseThatIsRevokedBeforeTheAnswersIndexIsNotRenewed() {
        offerReadIndex();
        RenewResponse answer = calls.renew(raft.leadership(), RENEWAL).join();
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        raft.appliesWith(applied);

        CompletableFuture<Optional<Result>> renewed =
                new LeaseRenewer(follower.times, raft, (_, _) -> CompletableFuture.completedFuture(answer)).renew(RENEWAL);
        follower.apply(LeaseCommands.revoke(1));
        applied.complete(true);

        assertThat(renewed.join()).isEmpty();
    }

    @Test
    void aFormerLeadersRenewalDoesNotCount() {
        follower.epoch++;
        follower.apply(LeaseCommands.revoke(9));

        assertThat(renew(RENEWAL)).isEmpty();
    }

    @Test
    void aLeaderThatIsBehindRenewsNeitherARevokedLeaseNorItsSuccessor() {
        follower.apply(LeaseCommands.revoke(1));
        assertThat(renew(RENEWAL)).isEmpty();

        follower.apply(LeaseCommands.grant(1, TTL_MILLIS));
        assertThat(renew(RENEWAL)).isEmpty();
    }

    @Test
    void aLeaseThatIsEndingIsNotRenewedEvenByANewLeader() {
        List<LeaseChange> ending = List.of(new LeaseChange.Ending(1, 0));
        follower.times.applied(follower.store.state(), ending);
        assertThat(renew(RENEWAL)).isEmpty();

        leader.times.applied(leader.store.state(), ending);
        leader.times.clock().lead(EPOCH + 1, 0, 1);
        assertThat(LeaseRenewer.onLeader(leader.times, RENEWAL).getEpoch()).isZero();
    }

    @Test
    void aSlowEntryThatLengthensTheTtlDoesNotUndoALaterRenewal() {
        leader.times.clock().received(1, 0);
        assertThat(renew(RENEWAL)).isPresent();

        leader.times.applied(leader.store.state(), List.of(new LeaseChange.Renewed(1, TTL_MILLIS + 1, 1, "")));

        assertThat(leftMillis(1)).isEqualTo(TTL_MILLIS);
    }

    @Test
    void theRightsToAnEmptyLeaseAreThoseOfTheStateMachine() {
        List<Authority> principals = List.of(principal("a", Right.RIGHT_WRITE), principal("b", Right.RIGHT_LOCK),
                principal("c", Right.RIGHT_READ), principal("d", Right.RIGHT_ADMIN), Authority.newBuilder().setPrincipal("e").build());
        for (int i = 0; i < principals.size(); i++) {
            commit(by(principals.get(i).toBuilder().setSharesLeases(true).build(), LeaseCommands.grant(2 + i, TTL_MILLIS)));
        }
        Set<Boolean> seen = new HashSet<>();
        for (Authority principal : principals) {
            for (Authority who : List.of(principal, principal.toBuilder().setSharesLeases(true).build())) {
                for (long id = 1; id <= 5; id++) {
                    millis.incrementAndGet();
                    Command command = by(who, Command.newBuilder().setLeaseRenew(LeaseRenew.newBuilder().setLease(id)).build());
                    boolean renewed = renew(command).isPresent();
                    assertThat(leftMillis(id) == TTL_MILLIS).as("the deadline moved for %s", command).isEqualTo(renewed);
                    assertThat(renewed).as("%s", command).isEqualTo(commit(command).hasLease());
                    seen.add(renewed);
                }
            }
        }
        assertThat(seen).hasSize(2);
    }

    @Test
    void aDeletedPrincipalRenewsNothingWhicheverNodeIsBehind() {
        Command first = by(principal("a", Right.RIGHT_WRITE), RENEWAL);
        Command second = by(principal("b", Right.RIGHT_WRITE), RENEWAL);
        assertThat(List.of(renew(first), renew(second))).allMatch(Optional::isPresent);
        millis.incrementAndGet();

        leader.apply(Command.newBuilder().setPrincipalDelete(PrincipalDelete.newBuilder().setName("a")).build());
        assertThat(renew(first)).isEmpty();
        assertThat(leftMillis(1)).isLessThan(TTL_MILLIS);
        follower.apply(Command.newBuilder().setPrincipalDelete(PrincipalDelete.newBuilder().setName("b")).build());
        assertThat(renew(second)).isEmpty();
    }

    @Test
    void aRenewalNeedsAPrincipalOnceAuthenticationIsRequired() {
        leader.times.authChanged(new AuthState(1, Map.of(), Map.of(), true));

        assertThat(renew(RENEWAL)).isEmpty();
        assertThat(renew(RENEWAL.toBuilder().setTrusted(true).build())).isPresent();
    }

    @Test
    void anInvalidCallChangesNothing() {
        assertThat(calls.renew(raft.leadership(), Command.getDefaultInstance()).join().getEpoch()).isZero();
        assertThat(calls.renew(raft.leadership(), LeaseCommands.revoke(1)).join().getEpoch()).isZero();
        RenewalCalls foreign = new RenewalCalls(peers, new UUID(9, 9), raft.status().self());
        assertThat(foreign.renew(raft.leadership(), RENEWAL).join().getEpoch()).isZero();
        assertThat(leftMillis(1)).isEqualTo(1000);
    }

    @Test
    void requestsInFlightGetTheirOwnAnswers() {
        List<CompletableFuture<RenewResponse>> answers = IntStream.range(0, 3000)
                .mapToObj(i -> calls.renew(raft.leadership(), LeaseCommands.renewal(List.of(i % 3 == 0 ? 1L : 9L))))
                .toList();

        for (int i = 0; i < answers.size(); i++) {
            assertThat(answers.get(i).join().getEpoch()).isEqualTo(i % 3 == 0 ? EPOCH : 0);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 4000, 5000", "1000, 256, 1000"})
    void theRequestsToASilentLeaderAreLimitedAndEndWithTheirStream(int leases, int least, int most)
            throws InterruptedException {
        BlockingQueue<StreamObserver<RenewResponse>> streams = serveSilently("kv-2");
        Leadership silent = new Leadership(ReplicaKey.ofNode("kv-2"), 1, false);
        Command renewal = LeaseCommands.renewal(LongStream.range(0, leases).map(i -> i + (1L << 44)).boxed().toList());
        List<CompletableFuture<RenewResponse>> open = Stream.generate(() -> calls.renew(silent, renewal))
                .limit(most + 1).takeWhile(answer -> !answer.isDone()).toList();

        assertThat(open).hasSizeBetween(least, most);
        assertThat(calls.renew(silent, renewal)).isCompletedWithValue(RenewResponse.getDefaultInstance());

        StreamObserver<RenewResponse> stream = streams.take();
        stream.onNext(RenewResponse.getDefaultInstance());
        open.getFirst().join();
        assertThat(calls.renew(silent, renewal)).as("an answer frees its place").isNotDone();

        stream.onError(Status.UNAVAILABLE.asException());
        assertThat(open).allMatch(answer -> answer.join().getEpoch() == 0);

        CompletableFuture<RenewResponse> next = calls.renew(silent, RENEWAL);
        streams.take().onNext(RenewResponse.newBuilder().setEpoch(1).build());
        assertThat(next.join().getEpoch()).isOne();
    }

    @Test
    void aSilentFormerLeaderHoldsUpNoRenewal() {
        serveSilently("kv-2");
        Leadership former = new Leadership(ReplicaKey.ofNode("kv-2"), raft.leadership().epoch() - 1, false);
        CompletableFuture<RenewResponse> open = calls.renew(former, RENEWAL);

        assertThat(renew(RENEWAL)).isPresent();
        assertThat(open.join().getEpoch()).isZero();
        assertThat(calls.renew(former, RENEWAL).join().getEpoch()).as("a late caller").isZero();
    }

    private BlockingQueue<StreamObserver<RenewResponse>> serveSilently(String node) {
        BlockingQueue<StreamObserver<RenewResponse>> streams = new LinkedBlockingQueue<>();
        peers.serve(node, new LeasesGrpc.LeasesImplBase() {
            @Override
            public StreamObserver<RenewRequest> extendEach(StreamObserver<RenewResponse> responses) {
                streams.add(responses);
                return new StreamObserver<>() {
                    @Override
                    public void onNext(RenewRequest request) {}

                    @Override
                    public void onError(Throwable failure) {}

                    @Override
                    public void onCompleted() {}
                };
            }
        });
        return streams;
    }

    private Authority principal(String name, Right right) {
        commit(Command.newBuilder().setRolePut(RolePut.newBuilder().setName(name).addGrant(Grant.newBuilder().setRight(right))).build());
        PrincipalPut.Builder put =
                PrincipalPut.newBuilder().setName(name).setTokenHash(ByteString.copyFromUtf8(name.repeat(32))).addRole(name).setOwnLeases(true);
        assertThat(commit(Command.newBuilder().setPrincipalPut(put).build()).hasAuthChanged()).isTrue();
        return Authority.newBuilder().setPrincipal(name).setAuthRevision(leader.store.auth().revision()).build();
    }

    private static Command by(Authority who, Command command) {
        return command.toBuilder().setAuthority(who).build();
    }
}
