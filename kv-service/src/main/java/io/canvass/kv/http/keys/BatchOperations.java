package io.canvass.kv.http.keys;

import java.io.ByteArrayInputStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.http.json.JsonReader;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.Repeat;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.DeleteRange;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Precondition;

/** Reads the lines of a batch. Thread-safe. */
final class BatchOperations {
    private final KvProperties settings;

    BatchOperations(KvProperties settings) {
        this.settings = settings;
    }

    /** @throws ProblemException 400, 413 */
    Operation read(byte[] line) {
        try (JsonReader json = new JsonReader(
                "The line", new ByteArrayInputStream(line), OperationJson.maxTextChars(settings))) {
            json.begin();
            Operation operation = OperationJson.conditional(json, settings, RequestBudget.ofLine(settings)).read();
            json.endOfLine();
            return operation;
        }
    }

    /** The operation must be a write. */
    static Command command(Operation operation) {
        Command.Builder command = Command.newBuilder();
        switch (operation.getKindCase()) {
            case PUT -> command.setPut(operation.getPut());
            case DELETE -> command.setDelete(operation.getDelete());
            case DELETE_RANGE -> command.setDeleteRange(DeleteRange.newBuilder().setRange(operation.getDeleteRange()));
            case GET, RANGE, TAKE_RANGE, TXN, KIND_NOT_SET -> throw new IllegalArgumentException("Expected a write operation, but got "
                    + operation.getKindCase());
        }
        return command.build();
    }

    static ByteString key(Operation operation) {
        return switch (operation.getKindCase()) {
            case PUT -> operation.getPut().getKey();
            case DELETE -> operation.getDelete().getKey();
            case GET -> operation.getGet().getKey();
            case DELETE_RANGE, RANGE, TAKE_RANGE, TXN, KIND_NOT_SET -> ByteString.EMPTY;
        };
    }

    static Repeat repeat(Operation operation) {
        Precondition condition = operation.hasPut()
                ? operation.getPut().getPrecondition()
                : operation.getDelete().getPrecondition();
        return condition.hasAnyOf() || condition.getMustNotExist() ? Repeat.SAFE : Repeat.UNSAFE;
    }
}
