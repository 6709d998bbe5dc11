package io.canvass.kv.node.security;

import java.util.List;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.security.WrittenKeys.Summary;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.proto.kv.v1.TxnDone;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class WrittenKeysTest {
    private final WrittenKeys written = new WrittenKeys();

    @Test
    void aTransactionWhoseClientLeftNamesBothBranches() {
        written.begun(either("a", "b"));

        assertThat(written.summary()).isEqualTo(new Summary(List.of("a", "b"), 2, 0));
    }

    @Test
    void aRequestThatBreaksOffAlsoNamesItsTransactionsInFlight() {
        Command first = either("a", "b");
        written.begun(first);
        written.begun(either("c", "d"));
        assertThat(written.summary().count()).isEqualTo(4);

        written.applied(
                first, Result.newBuilder().setRevision(7).setTxn(TxnDone.newBuilder().setSucceeded(true)).build());

        assertThat(written.summary()).isEqualTo(new Summary(List.of("a", "c", "d"), 3, 7));
    }

    private static Command either(String then, String otherwise) {
        return Command.newBuilder().setTxn(Txn.newBuilder().addThen(put(then)).addOtherwise(put(otherwise))).build();
    }

    private static Operation put(String key) {
        return Operation.newBuilder().setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(key))).build();
    }
}
