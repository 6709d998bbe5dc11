package io.canvass.kv.node.service;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.canvass.kv.node.security.DeniedException;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.DueLease;
import io.canvass.proto.kv.v1.LeaseExpire;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(60)
class LeaseOperationsTest extends ServiceTest {
    private final LeaseOperations leases = SERVICE.layer.leases;

    @Test
    void aPrincipalSeesOnlyItsOwnLeasesOnEveryPage() {
        Admitted owner = request(rights.token("owner", Rights.grant(Right.WRITE, "a")));
        Admitted other = request(rights.token("other", Rights.grant(Right.LOCK, "a")));
        Admitted monitor = request(rights.token("monitor", Rights.grant(Right.MONITOR, "")));
        LongStream.rangeClosed(2, 1100).forEach(id -> other.run(() -> leases.grant(1000, id)));
        LongStream.of(-1, 1).forEach(id -> owner.run(() -> leases.grant(1000, id)));

        assertThat(owner.<long[], RuntimeException>run(leases::ids)).containsExactlyInAnyOrder(1, -1);
        assertThat(admin().<long[], RuntimeException>run(leases::ids)).hasSize(1101);
        assertThat(other.run(() -> leases.timed(1)).isPresent()).isFalse();
        assertThat(other.run(() -> leases.revoke(1)).hasRefused()).isTrue();
        assertThatThrownBy(() -> monitor.run(leases::ids)).isInstanceOf(DeniedException.class);
        assertThatThrownBy(() -> monitor.run(() -> leases.timed(1))).isInstanceOf(DeniedException.class);
    }

    @Test
    void theRemainingTimeIsAwaitedWhileALeaderIsReplaced() {
        grant(77, 60_000);
        FakeDeadlines deadlines = SERVICE.deadlines;
        AtomicInteger rounds = new AtomicInteger();
        store.answerReadsBy(() -> {
            // The pauses between this many rounds are longer than an election timeout.
            if (rounds.incrementAndGet() == 50) {
                deadlines.know(77, 59_000);
            }
            return CompletableFuture.completedFuture(null);
        });

        assertThat(admin().run(() -> leases.timed(77)).orElseThrow().remainingMillis()).hasValue(59_000);
        deadlines.reset();
    }

    @Test
    void aLargeLeaseListsAllKeysAndIsRevokedOnlyWhenTheLastIsGone() {
        grant(5, 60_000);
        List<String> keys = IntStream.rangeClosed(0, ApplyLimits.MAX_DELETED_KEYS).mapToObj("k%05d"::formatted).toList();
        for (int from = 0; from < keys.size(); from += 500) {
            Txn.Builder txn = Txn.newBuilder();
            keys.subList(from, Math.min(keys.size(), from + 500))
                    .forEach(key -> txn.addThen(Operation.newBuilder().setPut(Put.newBuilder().setKey(bytes(key)).setLease(5))));
            store.apply(Command.newBuilder().setTxn(txn).build());
        }
        assertThat(admin().run(() -> leases.keys(5)).stream().map(Bytes::toUtf8).toList()).isEqualTo(keys);

        long lastRevision = store.revision() + 2;
        DueLease due = DueLease.newBuilder().setLease(5).setRenewals(store.lease(5).orElseThrow().getRenewals()).build();
        Command rest = Command.newBuilder().setLeaseExpire(LeaseExpire.newBuilder().setEpoch(LocalStore.HEALTHY.epoch()).addDue(due)).build();
        store.answerReadsBy(() -> {
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS).execute(() -> store.apply(rest));
            return CompletableFuture.completedFuture(null);
        });
        Result result = admin().run(() -> leases.revoke(5));

        assertThat(store.contents()).isEmpty();
        assertThat(result.getRevision()).isEqualTo(lastRevision);
    }
}
