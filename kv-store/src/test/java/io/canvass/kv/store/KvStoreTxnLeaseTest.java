package io.canvass.kv.store;

import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static io.canvass.kv.store.TestLog.prefix;
import static io.canvass.kv.store.TestLog.put;
import static io.canvass.kv.store.TestLog.putWithLease;
import static io.canvass.kv.store.TestLog.putWithTtl;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests transactions that delete a lease's keys and attach new ones. */
class KvStoreTxnLeaseTest extends StoreTest {
    private static final long TTL_MILLIS = 30_000;

    private static Operation deleting(String key) {
        return Operation.newBuilder().setDelete(Delete.newBuilder().setKey(ByteString.copyFromUtf8(key))).build();
    }

    private static Operation operation(Command put) {
        return Operation.newBuilder().setPut(put.getPut()).build();
    }

    private static Command then(Stream<Operation> operations) {
        return Command.newBuilder().setTxn(Txn.newBuilder().addAllThen(operations.toList())).build();
    }

    static Stream<Arguments> removals() {
        LongFunction<Operation> delete = _ -> deleting("session");
        LongFunction<Operation> deleteRange = _ -> Operation.newBuilder().setDeleteRange(prefix("session")).build();
        LongFunction<Operation> overwrite = _ -> operation(put("session", "without a lease"));
        LongFunction<Operation> otherLease = _ -> operation(putWithTtl("session", "another lease", TTL_MILLIS));
        return Stream.of(
                Arguments.of("delete", delete), Arguments.of("delete a range", deleteRange),
                Arguments.of("overwrite", overwrite), Arguments.of("put with another lease", otherLease));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("removals")
    void anAnonymousLeaseSurvivesIfATransactionReplacesItsLastKey(
            String name, LongFunction<Operation> removal) {
        apply(putWithTtl("session", "on", TTL_MILLIS));
        long lease = leaseOf("session");

        Result result = apply(then(Stream.of(
                removal.apply(lease), operation(putWithLease("new/1", "on", lease)), operation(putWithLease("new/2", "on", lease)))));

        assertThat(result.getTxn().getSucceeded()).as(name).isTrue();
        assertThat(leaseOf("new/1")).isEqualTo(lease);
        assertThat(leases()).filteredOn(info -> info.getId() == lease).singleElement()
                .satisfies(info -> assertThat(info.getAttached()).isEqualTo(2));
    }

    @Test
    void theLeaseStillEndsWithItsLastKeyAfterThatTransaction() {
        apply(putWithTtl("session", "on", TTL_MILLIS));
        long lease = leaseOf("session");
        apply(then(Stream.of(deleting("session"), operation(putWithLease("new", "on", lease)))));

        apply(then(Stream.of(deleting("new"))));

        assertThat(leases()).isEmpty();
    }

    @Test
    void aTransactionThatIsRefusedEndsNoLeaseAndWritesNothing() {
        apply(putWithTtl("session", "on", TTL_MILLIS));
        long lease = leaseOf("session");

        refusal(then(Stream.of(deleting("session"), operation(putWithLease("new", "on", lease + 100)))));

        assertThat(leaseOf("session")).isEqualTo(lease);
    }

    private List<LeaseInfo> leases() {
        return store.queries().leases(0, 100).leases();
    }
}
