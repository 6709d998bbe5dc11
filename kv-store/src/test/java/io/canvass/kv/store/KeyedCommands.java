package io.canvass.kv.store;

import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Authority;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Get;
import io.canvass.proto.kv.v1.Grant;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.PrincipalPut;
import io.canvass.proto.kv.v1.RolePut;
import io.canvass.proto.kv.v1.SeriesPart;
import io.canvass.proto.kv.v1.Txn;

/** Builds the commands of protocol version 8, and the principals that send them. */
final class KeyedCommands {
    private KeyedCommands() {}

    /** Adds an idempotency key, marked as a leader marks it. */
    static Command keyed(String key, Command command) {
        return guaranteed(TestLog.once(key, "digest", command));
    }

    static Command guaranteed(Command keyed) {
        return keyed.toBuilder().setIdempotency(keyed.getIdempotency().toBuilder().setGuaranteed(true)).build();
    }

    static Command since(long timeMillis, Command keyed) {
        return keyed.toBuilder().setIdempotency(keyed.getIdempotency().toBuilder().setSinceMillis(timeMillis)).build();
    }

    static Command part(String series, long number, long after, Command keyed) {
        SeriesPart.Builder part = SeriesPart.newBuilder().setSeries(ByteString.copyFromUtf8(series)).setNumber(number).setAfter(after);
        return keyed.toBuilder().setIdempotency(keyed.getIdempotency().toBuilder().setPart(part)).build();
    }

    static Command checkingRights(Command revoke) {
        return revoke.toBuilder().setLeaseRevoke(revoke.getLeaseRevoke().toBuilder().setCheckRights(true)).build();
    }

    static Command by(String principal, Command command) {
        Command.Builder own = command.toBuilder()
                .setAuthority(Authority.newBuilder().setPrincipal(principal).setAuthRevision(Long.MAX_VALUE));
        if (command.hasIdempotency()) {
            own.getIdempotencyBuilder().setOfPrincipal(true);
        }
        return own.build();
    }

    /** Creates a principal and a role of the same name. */
    static List<Command> principal(String name, Grant... grants) {
        return List.of(role(name, grants), Command.newBuilder()
                .setPrincipalPut(PrincipalPut.newBuilder().setName(name).setCertificate("dns:" + name).addRole(name))
                .build());
    }

    static Command role(String name, Grant... grants) {
        return Command.newBuilder().setRolePut(RolePut.newBuilder().setName(name).addAllGrant(List.of(grants))).build();
    }

    static Grant right(Right right, String prefix) {
        return Grant.newBuilder().setRight(right.wire()).setPrefix(ByteString.copyFromUtf8(prefix)).build();
    }

    static Operation get(String key) {
        return Operation.newBuilder().setGet(Get.newBuilder().setKey(ByteString.copyFromUtf8(key))).build();
    }

    static Operation operation(Command put) {
        return Operation.newBuilder().setPut(put.getPut()).build();
    }

    static Command txn(Stream<Operation> operations) {
        return Command.newBuilder().setTxn(Txn.newBuilder().addAllThen(operations.toList())).build();
    }
}
