package io.canvass.kv.node.replication;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.kv.node.support.disk.Inodes;
import io.canvass.proto.kv.v1.Add;
import io.canvass.proto.kv.v1.Authority;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.DiskSpace;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.LockAcquire;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class SmallWritesTest {
    private static final long RESERVE = 4 << 20;
    private static final long TOTAL = 1L << 30;
    private static final Optional<String> VOTERS = Optional.of("the disks of kv-2, kv-3 are nearly full");
    private static final Command LOCK =
            Command.newBuilder().setLockAcquire(LockAcquire.newBuilder().setTtlMillis(1000)).build();

    private static SpaceGuard guard(long freeBytes) {
        return guard(new FreeSpace.Capacity(freeBytes, TOTAL));
    }

    private static SpaceGuard guard(FreeSpace.Capacity disk) {
        try (FreeSpace space =
                FreeSpace.watch(Host.SYSTEM, _ -> disk, List.of(Path.of("")), RESERVE, Duration.ofMinutes(1))) {
            return new SpaceGuard(space);
        }
    }

    private static DiskSpace lowVoter(long freeBytes) {
        return DiskSpace.newBuilder().setTotalBytes(TOTAL).setSpareBytes(freeBytes - RESERVE * 5 / 4).build();
    }

    private static Put.Builder value(int bytes) {
        return Put.newBuilder().setKey(ByteString.copyFromUtf8("k")).setValue(ByteString.copyFrom(new byte[bytes]));
    }

    private static Command put(Put.Builder put) {
        return Command.newBuilder().setPut(put).build();
    }

    private static Command txn(Put.Builder then, Put.Builder otherwise) {
        return Command.newBuilder().setTxn(Txn.newBuilder()
                .addThen(Operation.newBuilder().setPut(then))
                .addOtherwise(Operation.newBuilder().setPut(otherwise))).build();
    }

    static Stream<Command> small() {
        return Stream.of(LOCK, Command.newBuilder().setLeaseGrant(LeaseGrant.getDefaultInstance()).build(),
                put(value(4000).setTtlMillis(1000)), put(value(1).setLease(7)),
                txn(value(1).setLease(7), value(1).setTtlMillis(1000)));
    }

    static Stream<Command> others() {
        return Stream.of(put(value(1)), put(value(4096).setLease(7)), put(value(0).setLease(7).setKeepValue(true)),
                put(value(1).setKeepLease(true)), txn(value(1).setLease(7), value(1)),
                Command.newBuilder().setAdd(Add.newBuilder().setTtlMillis(1000)).build());
    }

    @ParameterizedTest
    @MethodSource("small")
    void passWhileAQuarterOfTheReserveIsFree(Command command) {
        assertThat(guard(RESERVE - 1).refusalOf(command)).isEmpty();
        assertThat(guard(RESERVE / 4).refusalOf(command)).isEmpty();
        assertThat(guard(RESERVE / 4 - 1).refusalOf(command)).isPresent();
        assertThat(guard(new FreeSpace.Capacity(TOTAL, TOTAL, new Inodes(64, 10_000))).refusalOf(command)).isEmpty();
        assertThat(guard(new FreeSpace.Capacity(TOTAL, TOTAL, new Inodes(63, 10_000))).refusalOf(command)).isPresent();
    }

    @ParameterizedTest
    @MethodSource("others")
    void otherWritesAreRefused(Command command) {
        assertThat(guard(RESERVE - 1).refusalOf(command)).isPresent();
    }

    @Test
    void aHolderRenewsItsLockOnAFullDisk() {
        Command.Builder renewal = LOCK.toBuilder();
        renewal.getLockAcquireBuilder().setToken(5);

        assertThat(guard(0).refusalOf(renewal.build())).isEmpty();
    }

    @Test
    void theFullestVoterDecidesForALeaderWithSpace() {
        SpaceGuard guard = guard(TOTAL);
        guard.votersShort(VOTERS, List.of(lowVoter(RESERVE / 2), lowVoter(RESERVE / 4)));
        assertThat(guard.refusalOf(LOCK)).isEmpty();

        guard.votersShort(VOTERS, List.of(lowVoter(RESERVE / 2), lowVoter(RESERVE / 4 - 1)));
        assertThat(guard.refusalOf(LOCK)).isPresent();

        guard.votersShort(VOTERS, List.of(lowVoter(RESERVE / 2), DiskSpace.getDefaultInstance()));
        assertThat(guard.refusalOf(LOCK)).as("a disk of unknown size").isPresent();
    }

    private static long acceptedBytes(SpaceGuard guard, String team, int valueBytes) {
        Command command = put(value(valueBytes).setTtlMillis(1000)).toBuilder()
                .setAuthority(Authority.newBuilder().setPrincipal(team)).build();
        long bytes = 0;
        while (bytes < RESERVE && guard.refusalOf(command).isEmpty()) {
            bytes += command.getSerializedSize();
        }
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 4000})
    void oneTeamLeavesSpaceToTheOthersAndAllStayWithinTheBound(int valueBytes) {
        SpaceGuard guard = guard(RESERVE / 2);
        long first = acceptedBytes(guard, "first", valueBytes);
        long second = acceptedBytes(guard, "second", valueBytes);
        long all = first + second;
        for (int i = 0; i < 30; i++) {
            all += acceptedBytes(guard, "team" + i, valueBytes);
        }

        assertThat(second).isGreaterThan(first / 3);
        assertThat(4 * all).as("four copies").isLessThanOrEqualTo(RESERVE / 4);
    }

    @Test
    void aWriteCountsOnceAndEachShortageBeginsAtZero() {
        SpaceGuard guard = guard(TOTAL);
        guard.votersShort(VOTERS, List.of(lowVoter(RESERVE / 2)));
        long first = acceptedBytes(guard, "team", 100);
        guard.votersShort(Optional.empty(), List.of());
        assertThat(guard.refusalOf(LOCK)).isEmpty();
        guard.votersShort(VOTERS, List.of(lowVoter(RESERVE / 2)));

        Supplier<Optional<SpaceGuard.Shortage>> attempts = guard.refusalsOf(LOCK);
        assertThat(Stream.generate(attempts).limit(10_000)).allMatch(Optional::isEmpty);
        assertThat(acceptedBytes(guard, "team", 100)).isGreaterThan(first * 99 / 100);
    }
}
