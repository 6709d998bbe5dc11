package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.canvass.kv.node.config.TestSettings;
import io.canvass.kv.node.replication.Replication;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.node.security.DeniedException;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.Renewals.Pace;
import io.canvass.kv.node.service.Renewals.Renewed;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.Mockito.atLeast;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

@Timeout(60)
class RenewalsTest extends ServiceTest {
    private final GuardedScheduler timers = new GuardedScheduler("timers");
    private Renewals renewals = renewals("1m");

    private Renewals renewals(String timeout) {
        return new Renewals(store, SERVICE.security, timers, TestSettings.small("request.timeout=" + timeout));
    }

    @AfterEach
    void stopTimers() {
        timers.close();
    }

    private List<CompletableFuture<Renewed>> renew(Admitted request, List<Long> leases) {
        return request.run(() -> renewals.renew(leases, timers.host()::execute));
    }

    private static List<Long> ttls(List<CompletableFuture<Renewed>> answers) {
        return answers.stream().map(answer -> answer.join().ttlMillis()).toList();
    }

    private List<List<Long>> entries() {
        return store.commands().stream().map(command -> command.getLeasesRenew().getLeaseList()).toList();
    }

    /** Leaves as many batches of the admin unanswered as may be in flight, and applies later writes. */
    private List<CompletableFuture<Result>> fillLane(long lease) {
        List<CompletableFuture<Result>> held =
                Stream.generate(CompletableFuture<Result>::new).limit(Renewals.MAX_BATCHES).toList();
        Iterator<CompletableFuture<Result>> next = held.iterator();
        store.answerWritesBy(next::next);
        held.forEach(_ -> renew(admin(), List.of(lease)));
        assertThat(next).isExhausted();
        store.answerWritesBy(this::applyLast);
        return held;
    }

    private Pending<Renewed> beginUnhurried(long lease, Executor thread) {
        return admin().run(() -> renewals.begin(List.of(lease), Pace.UNHURRIED, thread).getFirst());
    }

    @Test
    void unhurriedRenewalsShareABatchWhenTheirTimeIsUpAndHoldUpNoOther() throws InterruptedException {
        grant(1, 1000);
        grant(2, 2000);
        grant(3, 3000);
        BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
        Pending<Renewed> one = beginUnhurried(1, loop::add);
        Pending<Renewed> other = beginUnhurried(2, loop::add);

        assertThat(ttls(renew(admin(), List.of(3L)))).containsExactly(3000L);
        while (!other.done().isDone()) {
            loop.take().run();
        }

        assertThat(List.of(one.get().ttlMillis(), other.get().ttlMillis())).containsExactly(1000L, 2000L);
        assertThat(entries()).containsExactly(List.of(3L), List.of(1L, 2L));
    }

    @Test
    void aFullGroupOfUnhurriedRenewalsLeavesAtOnceAndItsTimerSendsNothing() throws InterruptedException {
        BlockingQueue<Runnable> timed = new LinkedBlockingQueue<>();
        store.answerWritesBy(CompletableFuture::new);
        for (long lease = 1; lease <= Renewals.MAX_GATHERED + 1; lease++) {
            beginUnhurried(lease, lease == 1 ? timed::add : _ -> {});
        }

        timed.take().run();

        assertThat(entries()).singleElement().satisfies(batch -> assertThat(batch).hasSize(Renewals.MAX_GATHERED));
    }

    @Test
    void aRenewalDoesNotWaitForTheOneBefore() {
        grant(1, 1000);
        store.answerWritesBy(CompletableFuture::new);
        List<CompletableFuture<Renewed>> slow = renew(admin(), List.of(1L));
        store.answerWritesBy(this::applyLast);

        assertThat(ttls(renew(admin(), List.of(1L)))).containsExactly(1000L);
        assertThat(slow.getFirst()).isNotDone();
    }

    @Test
    void aFailedBatchKeepsItsPlaceDuringThePause() {
        timers.close();
        store.answerWritesBy(() -> failure(Reason.STARTING));
        for (int i = 0; i < Renewals.MAX_BATCHES; i++) {
            assertThatThrownBy(() -> ttls(renew(admin(), List.of(1L)))).hasCauseInstanceOf(Refusal.class);
        }

        renew(admin(), List.of(1L));

        assertThat(entries()).hasSize(Renewals.MAX_BATCHES);
    }

    @Test
    void renewalsThatFindAllBatchesBusyShareTheNextAndNameEachLeaseOnce() {
        grant(1, 1000);
        grant(-2, 2000);
        CompletableFuture<Result> held = fillLane(1).getLast();
        List<CompletableFuture<Renewed>> one = renew(admin(), List.of(-2L, 9L, 0L));
        List<CompletableFuture<Renewed>> other = renew(admin(), List.of(1L, -2L));
        held.complete(applyLast().join());

        assertThat(ttls(one)).containsExactly(2000L, 0L, 0L);
        assertThat(ttls(other)).containsExactly(1000L, 2000L);
        assertThat(entries()).hasSize(Renewals.MAX_BATCHES + 1).last().isEqualTo(List.of(-2L, 9L, 1L));
    }

    @Test
    void aRenewalDuringAMigrationSaysSo() {
        store.answerWritesBy(() -> CompletableFuture.completedFuture(
                Result.newBuilder().setRefused(Refused.newBuilder().setReason(Refused.Reason.MIGRATING)).build()));

        assertThat(renew(admin(), List.of(1L)).getFirst().handle((_, failure) -> failure).join())
                .isInstanceOfSatisfying(Refusal.class, refusal -> assertThat(refusal.kind()).isEqualTo(Refusal.Kind.MIGRATING));
    }

    @Test
    void aRenewalWhoseLoginEndedInTheLogIsUnauthenticatedWhateverTheWords() {
        Refused.Builder refused = Refused.newBuilder().setReason(Refused.Reason.FORBIDDEN).setDetail("No.");
        store.answerWritesBy(() -> CompletableFuture.completedFuture(Result.newBuilder().setRefused(refused).build()));
        for (Refusal.Kind kind : List.of(Refusal.Kind.FORBIDDEN, Refusal.Kind.UNAUTHENTICATED)) {
            refused.setLoginEnded(kind == Refusal.Kind.UNAUTHENTICATED);
            assertThat(renew(admin(), List.of(1L)).getFirst().handle((_, failure) -> failure).join())
                    .isInstanceOfSatisfying(Refusal.class, refusal -> assertThat(refusal.kind()).isEqualTo(kind));
        }
    }

    /** Only a denial by {@link Security} is audited. */
    @Test
    void aSingleRenewalThatTheLogRefusesIsDenied() {
        Refused.Builder refused = Refused.newBuilder().setReason(Refused.Reason.FORBIDDEN).setDetail("No.");
        store.answerWritesBy(() -> CompletableFuture.completedFuture(Result.newBuilder().setRefused(refused).build()));
        for (DeniedException.Why why : List.of(DeniedException.Why.FORBIDDEN, DeniedException.Why.UNAUTHENTICATED)) {
            refused.setLoginEnded(why == DeniedException.Why.UNAUTHENTICATED);
            assertThatThrownBy(() -> admin().run(() -> renewals.begin(List.of(1L), Pace.AT_ONCE, Runnable::run).getFirst().get()))
                    .isInstanceOfSatisfying(DeniedException.class, denied -> assertThat(denied.why()).isEqualTo(why));
        }
    }

    @Test
    void noRenewalWaitsForATimer() {
        timers.close();
        for (long lease = 1; lease <= 3; lease++) {
            ttls(renew(admin(), List.of(lease)));
        }
        ttls(renew(admin(), LongStream.rangeClosed(1, 2L * Renewals.PER_BATCH).boxed().toList()));
        assertThat(entries()).map(List::size).containsExactly(1, 1, 1, Renewals.PER_BATCH, Renewals.PER_BATCH);

        assertThat(ttls(renew(admin(), List.of(1L)))).containsExactly(0L);
    }

    @Test
    void aRenewalIsSentAgainWhenTheLeaderChanges() {
        grant(1, 1000);
        store.answerWritesBy(() -> store.commands().size() == 1 ? failure(Reason.OUTCOME_UNKNOWN) : applyLast());

        assertThat(ttls(renew(admin(), List.of(1L)))).containsExactly(1000L);
        assertThat(entries()).hasSize(2);
    }

    @Test
    void aRenewalFailsAtTheRequestTimeoutAndLaterOnesWork() {
        renewals = renewals("300ms");
        grant(1, 1000);
        store.answerWritesBy(() -> failure(Reason.NO_QUORUM));
        assertThatThrownBy(() -> ttls(renew(admin(), List.of(1L))))
                .cause().isInstanceOfSatisfying(Refusal.class, refusal -> assertThat(refusal.kind()).isEqualTo(Refusal.Kind.NO_QUORUM));

        store.answerWritesBy(this::applyLast);
        assertThat(ttls(renew(admin(), List.of(1L)))).containsExactly(1000L);
    }

    @Test
    void aBatchOfOldRenewalsGetsTheWholeTimeoutAndEachIsAnsweredWhenItsOwnTimeIsUp() {
        Replication distant = mock(Replication.class, delegatesTo(store));
        renewals = new Renewals(distant, SERVICE.security, timers, TestSettings.small("request.timeout=2s"));
        List<CompletableFuture<Result>> held = fillLane(1);
        store.answerWritesBy(CompletableFuture::new);
        CompletableFuture<Renewed> backlog = renew(admin(), List.of(2L)).getFirst();

        held.getFirst().completeExceptionally(new ReplicationException(Reason.NO_QUORUM, "No majority"));

        assertThatThrownBy(backlog::get).hasCauseInstanceOf(Refusal.class);
        verify(distant, atLeast(Renewals.MAX_BATCHES)).write(any(), any());
        verify(distant, never()).write(any(), argThat(time -> !time.equals(Duration.ofSeconds(2))));
    }

    @Test
    void theNumberOfWaitingRenewalsIsLimited() {
        store.answerWritesBy(CompletableFuture::new);
        renew(admin(), Collections.nCopies(Renewals.MAX_WAITING, 1L));
        assertThatThrownBy(() -> renew(admin(), List.of(1L)))
                .isInstanceOfSatisfying(Refusal.class, refusal -> assertThat(refusal.kind()).isEqualTo(Refusal.Kind.OVERLOADED));
    }

    @Test
    void aPrincipalRenewsOnlyItsOwnLeasesAndWaitsForNoOther() {
        Admitted owner = request(rights.token("owner", Rights.grant(Right.WRITE, "a")));
        Admitted other = request(rights.token("other", Rights.grant(Right.WRITE, "a")));
        Admitted reader = request(rights.token("reader", Rights.grant(Right.READ, "a")));
        owner.run(() -> SERVICE.layer.leases.grant(1000, 7));
        fillLane(7);

        assertThat(ttls(renew(owner, List.of(7L)))).containsExactly(1000L);
        assertThat(ttls(renew(other, List.of(7L)))).containsExactly(0L);
        assertThatThrownBy(() -> renew(reader, List.of(7L))).isInstanceOf(DeniedException.class);
    }
}
