package io.canvass.kv.node.service.locks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.node.security.DeniedException;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.LocalService;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.RefusedCommand;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.node.service.ServiceTest;
import io.canvass.kv.node.service.locks.KeyWait.Ending;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Runs the steps of waiters by hand, so that each race happens every time. */
@Timeout(60)
class KeyWaitTest extends ServiceTest {
    private final KeyLocks locks = SERVICE.layer.keyLocks;
    private final List<Caller> callers = new ArrayList<>();

    private record Caller(Admitted request, KeyWait waiter) {
        Optional<CompletableFuture<?>> step() {
            return request.run(waiter::advance);
        }

        Caller waiting() {
            assertThat(step()).isPresent();
            return this;
        }

        /** Runs steps until the call is over, and returns the key that it holds. */
        Optional<String> finish() {
            for (Optional<CompletableFuture<?>> next = step(); next.isPresent(); next = step()) {
                next.get().join();
            }
            return waiter.held().map(held -> held.key().toUtf8());
        }

        void end(Ending ending) {
            request.close();
            waiter.leave(ending);
        }
    }

    @BeforeEach
    void grantLeases() {
        LongStream.rangeClosed(1, 9).forEach(id -> grant(id, 60_000));
    }

    @AfterEach
    void endCalls() {
        SERVICE.outages.recover();
        store.answerWritesBy(this::applyLast);
        callers.forEach(caller -> caller.end(Ending.CANCELLED));
    }

    private Caller lock(Admitted request, long lease) {
        callers.add(new Caller(request, locks.lock(bytes("l"), lease)));
        return callers.getLast();
    }

    private Caller lock(long lease) {
        return lock(admin(), lease);
    }

    private void hold(long lease) {
        Caller holder = lock(lease);
        assertThat(holder.finish()).isPresent();
        holder.end(Ending.DELIVERED);
    }

    @Test
    void aFreeLockTakesOneEntryAndNoWatch() {
        assertThat(lock(1).step()).isEmpty();
        assertThat(store.commands()).hasSize(1);
        assertThat(SERVICE.hub.hasSubscribers()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"CANCELLED", "INTERRUPTED"})
    void aWaiterThatLeavesDeletesItsKey(Ending ending) {
        hold(1);
        lock(2).waiting().end(ending);
        assertThat(store.contents()).containsOnlyKeys("l/1");
    }

    @Test
    void aWaiterKeepsItsKeyIfTheNodeCannotServe() {
        hold(1);
        Caller endedByThePort = lock(2).waiting();
        Caller endedByTheWait = lock(3).waiting();
        lock(0).waiting();
        SERVICE.outages.stall();

        endedByThePort.end(Ending.INTERRUPTED);
        assertThatThrownBy(endedByTheWait::finish).hasMessageContaining("Use another node");
        callers.getLast().end(Ending.INTERRUPTED);
        assertThatThrownBy(lock(4)::step).hasMessageContaining("Use another node");

        assertThat(store.contents()).containsOnlyKeys("l/1", "l/2", "l/3");
    }

    @Test
    void laterReadsWaitForTheValueThatARepeatedCampaignWrote() {
        hold(1);
        Caller again = new Caller(admin(), locks.campaign(bytes("l"), 1, bytes("new")));
        callers.add(again);
        assertThat(again.finish()).contains("l/1");
        KeyWait.Held held = again.waiter().held().orElseThrow();
        assertThat(SERVICE.layer.writes.highestRevision()).isGreaterThanOrEqualTo(store.revision());
        assertThat(store.revision()).isGreaterThan(held.queuedRevision());
    }

    @Test
    void aCallThatIsCancelledBeforeItsFirstStepWritesNothing() {
        Caller caller = lock(1);
        caller.end(Ending.CANCELLED);
        assertThat(caller.finish()).isEmpty();
        assertThat(store.commands()).isEmpty();
    }

    @Test
    void aCancellationDuringTheWriteDeletesTheKeyAfterIt() throws InterruptedException {
        CompletableFuture<Result> write = new CompletableFuture<>();
        CompletableFuture<Boolean> sent = new CompletableFuture<>();
        store.answerWritesBy(() -> sent.complete(true) ? write : applyLast());
        Caller caller = lock(1);
        Thread.startVirtualThread(caller::step);
        sent.join();
        Thread cancelling = Thread.startVirtualThread(() -> caller.end(Ending.CANCELLED));
        while (cancelling.getState() != Thread.State.BLOCKED && cancelling.isAlive()) {
            Thread.sleep(1);
        }
        write.complete(applyLast().join());
        cancelling.join();

        assertThat(store.revision()).isEqualTo(2);
        assertThat(store.contents()).isEmpty();
    }

    @Test
    void aLockThatArrivesAfterTheCancellationIsGivenBack() {
        hold(1);
        Caller caller = lock(2).waiting();
        store.remove("l/1");
        assertThat(caller.finish()).contains("l/2");
        caller.end(Ending.CANCELLED);
        assertThat(store.contents()).isEmpty();
    }

    @Test
    void aStoppingNodeLeavesTheFirstKeyBecauseTheClientMayHoldItThroughAnother() {
        hold(1);
        Caller caller = lock(2).waiting();
        store.answerWritesBy(() -> {
            store.remove("l/1");
            return applyLast();
        });
        caller.end(Ending.INTERRUPTED);
        assertThat(store.contents()).containsOnlyKeys("l/2");
    }

    @Test
    void aHolderKeepsItsLockIfItCancelsARepeatedCall() {
        hold(1);
        Caller again = lock(1);
        assertThat(again.finish()).contains("l/1");
        again.end(Ending.CANCELLED);
        assertThat(store.contents()).containsOnlyKeys("l/1");
    }

    @Test
    void aLateCancellationDoesNotDeleteTheKeyThatARetryHolds() {
        Caller first = lock(1);
        first.finish();
        hold(1);
        first.end(Ending.CANCELLED);
        assertThat(store.contents()).containsOnlyKeys("l/1");
    }

    @Test
    void onlyTheLastOfTwoCallsForOneKeyDeletesIt() {
        hold(1);
        Caller first = lock(2).waiting();
        Caller second = lock(2).waiting();
        first.end(Ending.CANCELLED);
        assertThat(store.contents()).containsKey("l/2");
        second.end(Ending.CANCELLED);
        assertThat(store.contents()).containsOnlyKeys("l/1");
    }

    @Test
    void aRetryQueuesAgainIfTheNodeOfItsFirstCallDeletesTheKey() {
        hold(1);
        store.seed(Bytes.ofUtf8("l/2"), new byte[0]);
        Caller retry = lock(2).waiting();
        store.remove("l/2");
        store.remove("l/1");
        assertThat(retry.finish()).contains("l/2");
        assertThat(store.contents()).containsOnlyKeys("l/2");
    }

    @Test
    void aWaiterNoticesAtOnceThatItsLeaseOrKeyIsGone() {
        hold(1);
        Caller revoked = lock(2).waiting();
        Caller replaced = lock(3).waiting();
        store.revoke(2);
        store.remove("l/3");
        store.seed(Bytes.ofUtf8("l/3"), new byte[0]);

        assertThat(revoked.finish()).isEmpty();
        assertThat(replaced.finish()).isEmpty();
        replaced.end(Ending.INTERRUPTED);
        assertThat(store.contents()).containsOnlyKeys("l/1", "l/3");
    }

    @Test
    void aWriteWhoseAnswerIsLostIsRepeatedAndStillDeletedOnCancellation() {
        AtomicInteger writes = new AtomicInteger();
        store.answerWritesBy(() -> applyLast().thenCompose(
                result -> writes.getAndIncrement() == 0 ? failure(Reason.OUTCOME_UNKNOWN) : CompletableFuture.completedFuture(result)));
        Caller caller = lock(1);
        assertThat(caller.finish()).contains("l/1");
        caller.end(Ending.CANCELLED);
        assertThat(store.contents()).isEmpty();
    }

    @Test
    void aCallWithoutALeaseSurvivesTheLossOfItsGrant() {
        store.answerWritesBy(() -> store.commands().size() == 1 ? failure(Reason.OUTCOME_UNKNOWN) : applyLast());
        assertThat(lock(0).finish()).isPresent();
    }

    @Test
    void aCallThatNeverLearnsItsOutcomeLeavesNoKey() {
        store.answerWritesBy(() -> applyLast().thenCompose(_ -> failure(Reason.OUTCOME_UNKNOWN)));
        assertThatThrownBy(lock(1)::step)
                .isInstanceOfSatisfying(Refusal.class, refusal -> assertThat(refusal.kind()).isEqualTo(Refusal.Kind.OUTCOME_UNKNOWN));
        assertThat(store.revision()).isEqualTo(2);
        assertThat(store.contents()).isEmpty();
    }

    @Test
    void aFailingStepKeepsTheFirstKeyOfACallThatTheNodeHasEnded() {
        Caller caller = lock(1);
        store.answerWritesBy(() -> {
            // The client hears that there is no leader, and gets the lock through another node.
            caller.waiter().ended(Ending.INTERRUPTED);
            return applyLast().thenCompose(_ -> failure(Reason.OUTCOME_UNKNOWN));
        });
        assertThatThrownBy(caller::step).isInstanceOf(Refusal.class);
        assertThat(store.contents()).containsOnlyKeys("l/1");
    }

    @Test
    void theDeletionOfAFirstKeyIsNeitherRepeatedNorWaitsForALeader() {
        Caller caller = lock(1);
        caller.finish();
        store.answerWritesBy(() -> store.commands().size() == 2 ? failure(Reason.OUTCOME_UNKNOWN) : applyLast());
        caller.end(Ending.CANCELLED);
        assertThat(store.contents()).containsOnlyKeys("l/1");
        assertThat(store.lastTimeout()).hasSeconds(1);
    }

    @Test
    void callsThatWaitForTheirWritesLeaveTheTurnsToOthers() {
        CompletableFuture<Result> write = new CompletableFuture<>();
        store.answerWritesBy(() -> write);
        Caller caller = lock(1);
        CompletableFuture<Boolean> now = CompletableFuture.completedFuture(true);
        caller.request().park(now, () -> {});
        int turns = Math.ceilDiv(SERVICE.capacity.activeRequests(), 4);
        LongStream.range(1, turns).forEach(_ -> admin().park(now, () -> {}));
        CompletableFuture<Boolean> watcher = new CompletableFuture<>();
        admin().park(now, () -> watcher.complete(true));
        assertThat(watcher).as("all turns are taken").isNotDone();

        Thread.startVirtualThread(caller::step);

        try {
            assertThat(watcher).succeedsWithin(Duration.ofSeconds(30));
        } finally {
            await().until(() -> store.commands().size() == 1);
            write.complete(applyLast().join());
        }
    }

    @Test
    void aCampaignDeletesItsKeyIfThatHasOutlivedItsLease() {
        store.seed(Bytes.ofUtf8("l/1"), new byte[0]);
        store.revoke(1);
        Caller candidate = new Caller(admin(), locks.campaign(bytes("l"), 1, bytes("new")));

        assertThatThrownBy(candidate::step).isInstanceOf(RefusedCommand.class);

        assertThat(store.contents()).isEmpty();
        assertThat(SERVICE.layer.writes.highestRevision()).isGreaterThanOrEqualTo(store.revision());
    }

    @Test
    void aWaiterOutlastsATimeWithoutALeader() {
        hold(1);
        Caller caller = lock(2).waiting();
        AtomicInteger reads = new AtomicInteger();
        store.answerReadsBy(() -> reads.getAndIncrement() == 0 ? failure(Reason.NO_QUORUM) : CompletableFuture.completedFuture(null));
        store.remove("l/1");
        assertThat(caller.finish()).contains("l/2");
        assertThat(reads).hasValue(2);
    }

    @Test
    void aNodeThatIsBehindReturnsNoLockWhoseLeaseHasEnded() {
        hold(1);
        Caller caller = lock(2).waiting();
        store.answerReadsBy(() -> {
            store.revoke(2);
            return CompletableFuture.completedFuture(null);
        });
        store.remove("l/1");
        assertThat(caller.finish()).isEmpty();
    }

    @Test
    void waitersCountAgainstTheLimitAndARefusedOneWritesNothing() {
        hold(1);
        LongStream.range(2, 2 + LocalService.MAX_WAITING).forEach(lease -> lock(lease).waiting());
        assertThatThrownBy(lock(9)::step)
                .isInstanceOfSatisfying(Refusal.class, refusal -> assertThat(refusal.limit()).isEqualTo("kv.lock.max-waiting"));
        assertThat(store.contents()).doesNotContainKey("l/9");

        callers.get(1).end(Ending.CANCELLED);
        lock(9).waiting();
    }

    @Test
    void aWaiterNeedsBothRightsAndLeavesWhenItLosesOne() {
        hold(1);
        assertThatThrownBy(lock(request(rights.token("blind", Rights.grant(Right.WRITE, "l/"))), 0)::step).isInstanceOf(DeniedException.class);
        Caller caller = lock(request(rights.token("user", Rights.grant(Right.READ, "l/"), Rights.grant(Right.WRITE, "l/"))), 0).waiting();
        assertThat(store.contents()).hasSize(2);
        rights.role("user", Rights.grant(Right.READ, "l/"));

        assertThatThrownBy(caller::finish)
                .isInstanceOfSatisfying(Refusal.class, refusal -> assertThat(refusal.kind()).isEqualTo(Refusal.Kind.FORBIDDEN));
        assertThat(store.contents()).containsOnlyKeys("l/1");
    }
}
