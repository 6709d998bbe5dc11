package io.canvass.kv.store;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.EmptyStartState;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.Role;
import io.canvass.proto.kv.v1.Add;
import io.canvass.proto.kv.v1.AuthEdit;
import io.canvass.proto.kv.v1.Authority;
import io.canvass.proto.kv.v1.Claims;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compact;
import io.canvass.proto.kv.v1.Compare;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.DeleteRange;
import io.canvass.proto.kv.v1.FirstRevision;
import io.canvass.proto.kv.v1.Grant;
import io.canvass.proto.kv.v1.Idempotency;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.LeaseCheckpoint;
import io.canvass.proto.kv.v1.LeaseExpire;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.LeaseRenew;
import io.canvass.proto.kv.v1.LeaseRevoke;
import io.canvass.proto.kv.v1.LeasesRenew;
import io.canvass.proto.kv.v1.LockAcquire;
import io.canvass.proto.kv.v1.LockRelease;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.PrincipalDelete;
import io.canvass.proto.kv.v1.PrincipalPut;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.RaiseRevision;
import io.canvass.proto.kv.v1.Range;
import io.canvass.proto.kv.v1.RoleDelete;
import io.canvass.proto.kv.v1.RolePut;
import io.canvass.proto.kv.v1.SeriesPart;
import io.canvass.proto.kv.v1.TokenRotate;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.proto.kv.v1.WriteTag;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class FormatsTest {
    @Test
    void longKeysNeedTheirFormat() {
        for (int length : List.of(1024, 1025)) {
            Put put = Put.newBuilder().setKey(ByteString.copyFrom(new byte[length])).build();
            Txn inner = Txn.newBuilder().addOtherwise(Operation.newBuilder().setPut(put)).build();
            Txn outer = Txn.newBuilder().addThen(Operation.newBuilder().setTxn(inner)).build();
            assertThat(List.of(Command.newBuilder().setPut(put), Command.newBuilder().setTxn(outer)))
                    .map(command -> Formats.neededBy(command.build()) == Formats.ETCD_USERS)
                    .containsOnly(length > 1024);
        }
    }

    @Test
    void onlyTheRulesForFoldersNeedMoreThanTheFloor() {
        for (long format = Formats.FIRST; format <= Formats.NEWEST; format++) {
            assertThat(Formats.protocolOf(format)).isEqualTo(format < Formats.FOLDERS ? Commands.FLOOR : 16);
        }
        for (Right right : Right.values()) {
            Command role = Command.newBuilder()
                    .setRolePut(new Role("r", List.of(new Role.Grant(right, Bytes.EMPTY))).wire()).build();
            assertThat(Formats.protocolOf(role)).isEqualTo(right.isOnFolders() ? 16 : Commands.FLOOR);
        }
        Authority.Builder follows = Authority.newBuilder().setFollowsFolders(true);
        assertThat(Formats.protocolOf(TestLog.put("a", "").toBuilder().setAuthority(follows).build())).isEqualTo(16);
    }

    @Test
    void eachKindOfCommandHasItsFormat() {
        Command put = Command.newBuilder().setPut(Put.getDefaultInstance()).build();
        Command delete = Command.newBuilder().setDelete(Delete.getDefaultInstance()).build();
        assertThat(List.of(put, delete)).allMatch(command -> Formats.neededBy(command) == Formats.FIRST);
        Command tagged = put.toBuilder().setTag(WriteTag.getDefaultInstance()).build();
        assertThat(Formats.neededBy(tagged)).as("a tag leaves no trace").isEqualTo(Formats.FIRST);
        Command raise = Command.newBuilder().setRaiseRevision(RaiseRevision.getDefaultInstance()).build();
        assertThat(Formats.neededBy(raise)).isEqualTo(Formats.FIRST);
        assertThat(Command.KindCase.values()).as("a new kind needs a format and a line here").hasSize(25);
        List<Command> ofTransactions = List.of(
                Command.newBuilder().setCompact(Compact.getDefaultInstance()).build(),
                Command.newBuilder().setDeleteRange(DeleteRange.getDefaultInstance()).build(),
                Command.newBuilder().setTxn(Txn.getDefaultInstance()).build(),
                Command.newBuilder().setAdd(Add.getDefaultInstance()).build(),
                Command.newBuilder().setLeaseGrant(LeaseGrant.getDefaultInstance()).build(),
                Command.newBuilder().setLeaseRenew(LeaseRenew.getDefaultInstance()).build(),
                Command.newBuilder().setLeaseRevoke(LeaseRevoke.getDefaultInstance()).build(),
                Command.newBuilder().setLeaseExpire(LeaseExpire.getDefaultInstance()).build(),
                Command.newBuilder().setLockAcquire(LockAcquire.getDefaultInstance()).build(),
                Command.newBuilder().setLockRelease(LockRelease.getDefaultInstance()).build(),
                Command.newBuilder().setPut(Put.newBuilder().setTtlMillis(1)).build(),
                Command.newBuilder().setPut(Put.newBuilder().setLease(1)).build(),
                put.toBuilder().setIdempotency(Idempotency.getDefaultInstance()).build(),
                delete.toBuilder().setIdempotency(Idempotency.getDefaultInstance()).build());
        assertThat(ofTransactions)
                .allMatch(command -> Formats.neededBy(command) == Formats.SYSTEM);
        List<Command> ofSecurity = List.of(
                Command.newBuilder().setRolePut(RolePut.getDefaultInstance()).build(),
                Command.newBuilder().setRoleDelete(RoleDelete.getDefaultInstance()).build(),
                Command.newBuilder().setPrincipalPut(PrincipalPut.getDefaultInstance()).build(),
                Command.newBuilder().setPrincipalDelete(PrincipalDelete.getDefaultInstance()).build(),
                put.toBuilder().setAuthority(Authority.getDefaultInstance()).build(),
                raise.toBuilder().setAuthority(Authority.getDefaultInstance()).build());
        assertThat(ofSecurity).allMatch(command -> Formats.neededBy(command) == Formats.SECURITY);
        List<Command> ofPrincipalKeys = List.of(
                Command.newBuilder().setAdd(Add.newBuilder().setTtlMillis(1)).build(),
                Command.newBuilder().setAdd(Add.newBuilder().setTtlMillis(1)).setAuthority(Authority.getDefaultInstance()).build(),
                put.toBuilder().setIdempotency(Idempotency.newBuilder().setOfPrincipal(true)).build());
        assertThat(ofPrincipalKeys).allMatch(command -> Formats.neededBy(command) == Formats.ROTATION);
        List<Command> ofRotation = List.of(
                Command.newBuilder().setTokenRotate(TokenRotate.getDefaultInstance()).build(),
                Command.newBuilder()
                        .setPrincipalPut(PrincipalPut.newBuilder().setOwnLeases(true))
                        .setAuthority(Authority.getDefaultInstance())
                        .build());
        assertThat(ofRotation).allMatch(command -> Formats.neededBy(command) == Formats.ROTATION);
        List<Command> withClaims = List.of(
                Command.newBuilder().setLockAcquire(LockAcquire.newBuilder().setClaim(1)).build(),
                Command.newBuilder().setLockAcquire(LockAcquire.newBuilder().setToken(1)).build(),
                Command.newBuilder()
                        .setLockRelease(LockRelease.newBuilder().setClaim(1))
                        .setIdempotency(Idempotency.newBuilder().setOfPrincipal(true))
                        .build());
        assertThat(withClaims).allMatch(command -> Formats.neededBy(command) == Formats.CLAIMS);
        List<Command> atMostOnce = List.of(
                put.toBuilder().setIdempotency(Idempotency.newBuilder().setGuaranteed(true)).build(),
                put.toBuilder().setIdempotency(Idempotency.newBuilder().setSinceMillis(0)).build(),
                put.toBuilder().setIdempotency(Idempotency.newBuilder().setPart(SeriesPart.getDefaultInstance())).build(),
                Command.newBuilder().setLeaseRevoke(LeaseRevoke.newBuilder().setCheckRights(true)).build());
        assertThat(atMostOnce).allMatch(command -> Formats.neededBy(command) == Formats.RESULTS);
        List<Command.Builder> ofEtcd = List.of(
                Command.newBuilder().setFirstRevision(FirstRevision.getDefaultInstance()),
                Command.newBuilder().setMigration(MigrationStep.getDefaultInstance()),
                Command.newBuilder().setLeasesRenew(LeasesRenew.getDefaultInstance()),
                Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setId(1)),
                Command.newBuilder().setCompact(Compact.newBuilder().setMustAdvance(true)),
                Command.newBuilder().setDeleteRange(DeleteRange.newBuilder().setReturnPrevious(true)),
                Command.newBuilder().setPut(Put.newBuilder().setKeepLease(true)),
                Command.newBuilder().setTxn(Txn.newBuilder().setDeletesMayOverlap(true)),
                Command.newBuilder().setTxn(Txn.newBuilder().addCompare(Compare.newBuilder().setSignedLease(0))),
                Command.newBuilder().setTxn(Txn.newBuilder().addCompare(Compare.newBuilder().setMustExist(true))),
                Command.newBuilder().setTxn(Txn.newBuilder().addCompare(Compare.newBuilder().setRange(KeyRange.getDefaultInstance()))),
                Command.newBuilder().setTxn(Txn.newBuilder().addThen(Operation.newBuilder().setRange(Range.getDefaultInstance()))),
                Command.newBuilder().setTxn(Txn.newBuilder().addThen(Operation.newBuilder().setTakeRange(KeyRange.getDefaultInstance()))),
                Command.newBuilder().setTxn(Txn.newBuilder().addThen(Operation.newBuilder().setPut(Put.newBuilder().setKeepValue(true)))));
        assertThat(ofEtcd).allMatch(command -> Formats.neededBy(command.build()) == Formats.ETCD);
        List<Command.Builder> ofEtcdUsers = List.of(
                Command.newBuilder().setAuthEdit(AuthEdit.getDefaultInstance()),
                put.toBuilder().setTrusted(true),
                put.toBuilder().setAuthority(Authority.newBuilder().setSharesLeases(true)),
                Command.newBuilder().setPut(Put.newBuilder().setKey(ByteString.copyFrom(new byte[32 << 10]))),
                Command.newBuilder().setRolePut(RolePut.newBuilder().addGrant(Grant.newBuilder().setRange(KeyRange.getDefaultInstance()))),
                Command.newBuilder().setCompact(Compact.newBuilder().setAutomatic(true)),
                Command.newBuilder().setLeaseExpire(LeaseExpire.newBuilder().setSeparately(true)),
                Command.newBuilder().setMigration(MigrationStep.newBuilder().setLongKeys(true)),
                Command.newBuilder().setTxn(Txn.newBuilder().setLargeDeletes(true)));
        assertThat(ofEtcdUsers).allMatch(command -> Formats.neededBy(command.build()) == Formats.ETCD_USERS);
        Command checkpoint = Command.newBuilder().setLeaseCheckpoint(LeaseCheckpoint.getDefaultInstance()).build();
        assertThat(Formats.neededBy(checkpoint)).isEqualTo(Formats.CHECKPOINTS);
        assertThat(Formats.neededBy(
                put.toBuilder().setAuthority(Authority.newBuilder().setJoinsGrants(true)).build()))
                .isEqualTo(Formats.CHECKPOINTS);
        assertThat(List.of(
                put.toBuilder().setAuthority(Authority.newBuilder().addIdentity("team")),
                Command.newBuilder().setPrincipalPut(PrincipalPut.newBuilder().setClaims(Claims.getDefaultInstance()))))
                .allMatch(command -> Formats.neededBy(command.build()) == Formats.IDENTITIES);
        assertThat(Formats.neededBy(Commands.emptyStart(EmptyStartState.HELD)))
                .isEqualTo(Formats.DECLARATIONS);
        assertThat(Formats.protocolOf(TestLog.grant(1000).toBuilder().setUsesLeaseReserve(true).build())).isEqualTo(15);
        assertThatIllegalArgumentException().isThrownBy(() -> Formats.neededBy(Command.getDefaultInstance()));
    }

    /** A new field halts older members. Give it a format in {@link Formats#neededBy}, then list it here. */
    @Test
    void eachFieldOfACommandHasAFormat() {
        Map<String, Descriptor> messages = new TreeMap<>();
        Map<String, EnumDescriptor> enums = new TreeMap<>();
        collect(Command.getDescriptor(), messages, enums);
        Map<String, Integer> sizes = new TreeMap<>();
        messages.forEach((name, message) -> sizes.put(name, message.getFields().size()));
        enums.forEach((name, words) -> sizes.put(name, words.getValues().size()));
        assertThat(sizes).hasToString("{Abandon=1, Add=5, AuthEdit=9, Authority=6, Authorship=2, Claim=3, Claims=2,"
                + " Command=30, Compact=3, Compare=11,"
                + " Content=3, Copy=1, Declare=3, Delete=3,"
                + " DeleteRange=3, DueLease=2, EmptyStart=1, Finish=3, FirstRevision=0, Follow=2, Get=1, Grant=3, Idempotency=6,"
                + " IdleLease=3, KeyRange=4, LeaseCheckpoint=3,"
                + " LeaseExpire=3, LeaseGrant=2, LeaseRenew=1, LeaseRevoke=2, LeasesRenew=1, Load=2,"
                + " LockAcquire=8, LockRelease=4, LockSpace=3, Membership=2, MigratedKey=6, MigratedLease=2, MigrationStep=10, Operation=7,"
                + " Order=5, Password=2, Permit=4,"
                + " Precondition=4, PrincipalDelete=1, PrincipalPut=9, Put=8, RaiseRevision=3, Range=11, Relation=7,"
                + " RequiredEntry=2, Revisions=1, Right=9, RoleDelete=1, RolePut=3, SeriesPart=3, SetLeases=1,"
                + " SetPassword=2, TokenRotate=4, Txn=5, User=5, WriteTag=3}");
    }

    private static void collect(Descriptor message, Map<String, Descriptor> messages, Map<String, EnumDescriptor> enums) {
        if (messages.putIfAbsent(message.getName(), message) != null) {
            return;
        }
        for (FieldDescriptor field : message.getFields()) {
            switch (field.getJavaType()) {
                case MESSAGE -> collect(field.getMessageType(), messages, enums);
                case ENUM -> enums.put(field.getEnumType().getName(), field.getEnumType());
                case INT, LONG, FLOAT, DOUBLE, BOOLEAN, STRING, BYTE_STRING -> {}
            }
        }
    }
}
