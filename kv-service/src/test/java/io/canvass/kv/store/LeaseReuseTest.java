package io.canvass.kv.store;

import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Txn;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the detection of transactions that an older release cannot apply. */
class LeaseReuseTest extends StoreTest {
    private static final Operation DELETE =
            Operation.newBuilder().setDelete(Delete.newBuilder().setKey(string("session"))).build();

    private LeaseReuse reuse;
    private long anonymous;

    @BeforeEach
    void session() {
        reuse = new LeaseReuse(store.queries());
        apply(TestLog.putWithTtl("session", "on", 30_000));
        anonymous = leaseOf("session");
    }

    private static Operation put(long lease) {
        return Operation.newBuilder().setPut(TestLog.putWithLease("new", "on", lease).getPut()).build();
    }

    private static Command txn(Txn.Builder txn) {
        return Command.newBuilder().setTxn(txn).build();
    }

    @Test
    void anAnonymousLeaseAfterADeletionMayBeReused() {
        assertThat(reuse.mayHappenIn(txn(Txn.newBuilder().addThen(DELETE).addThen(put(anonymous))))).isTrue();
        assertThat(reuse.mayHappenIn(txn(Txn.newBuilder().addOtherwise(DELETE).addOtherwise(put(anonymous))))).isTrue();
    }

    @Test
    void aLeaseThatIsNotKnownHereMayBeAnonymous() {
        assertThat(reuse.mayHappenIn(txn(Txn.newBuilder().addThen(DELETE).addThen(put(anonymous + 1))))).isTrue();
    }

    @Test
    void otherTransactionsAreAppliedByEveryRelease() {
        long granted = apply(TestLog.grant(30_000)).getLease().getId();
        assertThat(reuse.mayHappenIn(txn(Txn.newBuilder().addThen(DELETE).addThen(put(granted))))).isFalse();
        assertThat(reuse.mayHappenIn(txn(Txn.newBuilder().addThen(put(anonymous)).addThen(DELETE)))).isFalse();
        assertThat(reuse.mayHappenIn(txn(Txn.newBuilder().addThen(put(anonymous)).addThen(put(anonymous))))).isFalse();
        assertThat(reuse.mayHappenIn(txn(Txn.newBuilder().addThen(DELETE).addOtherwise(put(anonymous))))).isFalse();
    }
}
