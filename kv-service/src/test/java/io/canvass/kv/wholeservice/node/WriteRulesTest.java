package io.canvass.kv.wholeservice.node;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.proto.kv.v1.Add;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.DeleteRange;
import io.canvass.proto.kv.v1.Get;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static io.canvass.kv.api.ApiTest.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The rules hold for every command, whichever API or handler builds it. */
class WriteRulesTest {
    private static final ByteString PROTECTED = ByteString.copyFromUtf8("config/a");
    private static final ByteString FREE = ByteString.copyFromUtf8("free");

    private static final TestServer SERVER = start();

    private final Wire http = new Wire(SERVER.port());

    private static TestServer start() {
        return TestServer.start(TestServer.settings("require-precondition-prefixes=config/", "request.max-size=128KB"));
    }

    @AfterAll
    static void stop() {
        SERVER.stop();
    }

    @BeforeEach
    void seed() {
        SERVER.store().reset();
        SERVER.store().seed(Bytes.ofUtf8("config/a"), "7".getBytes(StandardCharsets.US_ASCII));
    }

    private static Put.Builder put(ByteString key, int valueBytes) {
        return Put.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[valueBytes]));
    }

    private static Command.Builder txn(List<Operation.Builder> operations) {
        return Command.newBuilder().setTxn(Txn.newBuilder().addAllOtherwise(operations.stream().map(Operation.Builder::build).toList()));
    }

    private static Operation.Builder nested(Operation.Builder operation) {
        return Operation.newBuilder().setTxn(Txn.newBuilder().addThen(operation));
    }

    static Stream<Arguments> brokenRules() {
        int maxValue = TestServer.SMALL.value().maxBytes();
        ByteString longKey = ByteString.copyFrom(new byte[ApplyLimits.MAX_KEY_BYTES + 1]);
        Delete.Builder delete = Delete.newBuilder().setKey(PROTECTED);
        KeyRange.Builder range = KeyRange.newBuilder().setStart(ByteString.copyFromUtf8("c")).setPrefix(true);
        return Stream.of(
                Arguments.of(Refusal.Kind.KEY_TOO_LARGE, Command.newBuilder().setPut(put(longKey, 1))),
                Arguments.of(Refusal.Kind.KEY_TOO_LARGE, Command.newBuilder().setAdd(Add.newBuilder().setKey(longKey))),
                Arguments.of(Refusal.Kind.VALUE_TOO_LARGE, Command.newBuilder().setPut(put(FREE, maxValue + 1))),
                Arguments.of(Refusal.Kind.VALUE_TOO_LARGE, txn(List.of(Operation.newBuilder().setPut(put(FREE, maxValue + 1))))),
                Arguments.of(Refusal.Kind.TRANSACTION_TOO_LARGE,
                        txn(Collections.nCopies(513, Operation.newBuilder().setGet(Get.newBuilder().setKey(FREE))))),
                Arguments.of(Refusal.Kind.TRANSACTION_TOO_LARGE, txn(Stream.of("a", "b")
                        .map(key -> Operation.newBuilder().setPut(put(ByteString.copyFromUtf8(key), maxValue)))
                        .toList())),
                Arguments.of(Refusal.Kind.KEY_TOO_LARGE, txn(List.of(nested(Operation.newBuilder().setPut(put(longKey, 1)))))),
                Arguments.of(Refusal.Kind.TRANSACTION_TOO_LARGE,
                        txn(Collections.nCopies(257, nested(Operation.newBuilder().setGet(Get.newBuilder().setKey(FREE)))))),
                Arguments.of(Refusal.Kind.PROTECTED_KEY, txn(List.of(nested(Operation.newBuilder().setDelete(delete))))),
                Arguments.of(Refusal.Kind.PROTECTED_RANGE, txn(List.of(Operation.newBuilder().setTakeRange(range)))),
                Arguments.of(Refusal.Kind.PROTECTED_KEY, Command.newBuilder().setPut(put(PROTECTED, 1))),
                Arguments.of(Refusal.Kind.PROTECTED_KEY, Command.newBuilder().setDelete(delete)),
                Arguments.of(Refusal.Kind.PROTECTED_KEY, txn(List.of(Operation.newBuilder().setDelete(delete)))),
                Arguments.of(Refusal.Kind.PROTECTED_RANGE, Command.newBuilder().setDeleteRange(DeleteRange.newBuilder().setRange(range))),
                Arguments.of(Refusal.Kind.PROTECTED_RANGE, txn(List.of(Operation.newBuilder().setDeleteRange(range)))));
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("brokenRules")
    void aCommandThatBreaksARuleIsNotReplicated(Refusal.Kind kind, Command.Builder command) {
        assertThatThrownBy(() -> SERVER.bean(Writes.class).write(command.build(), Repeat.UNSAFE))
                .isInstanceOfSatisfying(Refusal.class, refusal -> assertThat(refusal.kind()).isEqualTo(kind));
        assertThat(SERVER.store().commands()).isEmpty();
    }

    @Test
    void theCounterEndpointAddsToAProtectedKeyButDoesNotDeleteIt() {
        assertProblem(http.delete("/v1/counters/config/a"), 428, "precondition-required");

        assertThat(http.json("/v1/counters/config/a", "{\"add\":1}").json().path("value").asLong()).isEqualTo(8);
    }
}
