package io.canvass.kv.node.service.locks;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.canvass.kv.node.lease.Claimant;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Pending;
import io.canvass.kv.node.service.ServiceTest;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The calls to the cluster that pass a lock to its waiter. {@code RoundTripsTest} counts their round trips and syncs. */
@Timeout(60)
class LockHandoverTest extends ServiceTest {
    private static final Bytes NAME = Bytes.ofUtf8("l");

    private final AtomicInteger reads = new AtomicInteger();

    @BeforeEach
    void countReads() {
        grant(1, 60_000);
        grant(2, 60_000);
        store.answerReadsBy(() -> {
            reads.incrementAndGet();
            return CompletableFuture.completedFuture(null);
        });
    }

    @Test
    void aWaiterNeedsOneWriteAfterTheRelease() {
        long token = store.apply(claim(1).acquire(Duration.ZERO, 0, 0)).getLockTaken().getTicket().getToken();
        Pending<QueueOutcome> waiter = admin().run(() -> SERVICE.layer.queues.acquire(claim(2)));
        await().until(() -> store.commands().size() == 1);

        store.apply(Command.newBuilder().setLockRelease(QueueRequest.release(LockSpace.LOCK, NAME, token)).build());

        assertThat(waiter.get()).isInstanceOf(QueueOutcome.Taken.class);
        assertThat(store.commands()).hasSize(2);
        assertThat(reads).hasValue(0);
    }

    @Test
    void aWaiterOfTheEtcdApiNeedsOneReadAfterTheRelease() {
        KeyLocks locks = SERVICE.layer.keyLocks;
        store.seed(Bytes.ofUtf8("l/1"), new byte[0]);
        Admitted request = admin();
        KeyWait waiter = locks.lock(bytes("l"), 2);
        Optional<CompletableFuture<?>> next = request.run(waiter::advance);

        admin().run(() -> locks.unlock(bytes("l/1")));
        for (; next.isPresent(); next = request.run(waiter::advance)) {
            next.get().join();
        }
        waiter.leave(KeyWait.Ending.DELIVERED);

        assertThat(waiter.held()).isPresent();
        assertThat(store.commands()).as("the waiter's key and the release").hasSize(2);
        assertThat(reads).hasValue(1);
    }

    private static QueueRequest claim(long lease) {
        return new QueueRequest(LockSpace.LOCK, NAME, Claimant.named("owner-" + lease), OptionalLong.of(lease),
                Duration.ZERO, Duration.ofMinutes(1));
    }
}
