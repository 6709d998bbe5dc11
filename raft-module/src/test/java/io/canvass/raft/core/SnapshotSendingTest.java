package io.canvass.raft.core;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.canvass.raft.core.CoreFixture.HEARTBEAT;
import static io.canvass.raft.core.CoreFixture.N1;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.at;
import static io.canvass.raft.core.CoreFixture.command;
import static io.canvass.raft.core.CoreFixture.configurationOf;
import static io.canvass.raft.core.CoreFixture.hard;
import static io.canvass.raft.core.CoreFixture.otherDisk;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Effects.compacted;
import static io.canvass.raft.core.Effects.send;
import static io.canvass.raft.core.Effects.sendData;
import static io.canvass.raft.core.Effects.sentTo;
import static io.canvass.raft.core.Messages.follows;
import static io.canvass.raft.core.Messages.knows;
import static io.canvass.raft.core.Messages.leads;
import static io.canvass.raft.core.Messages.takes;
import static org.assertj.core.api.Assertions.assertThat;

/** How a leader handles a peer that needs compacted entries. */
class SnapshotSendingTest {
    private static final long ELECTED = RoleFixtures.FIRST_TIMEOUT;
    private static final HardState STATE = hard(5, N1, N1);

    private static LogBase base(long index, long epoch) {
        return new LogBase(at(index, epoch), configurationOf(List.of(N1, N2, N3)));
    }

    private static Message.AppendResponse mismatched(long session, LogPosition hint) {
        return follows(session, 0, ELECTED, new Message.AppendResult.Mismatched(hint));
    }

    /** A leader whose log 1@0 2@1 3@2 4@5 is compacted up to 3@2. n2 is up to date, and n3 has not answered. */
    private static CoreFixture compactedLeader() {
        CoreFixture replica = RoleFixtures.leader(voters(3));
        replica.response(N2, follows(1, ELECTED, 4));
        replica.response(N2, follows(1, ELECTED, 4));
        replica.compact(3, 0);
        replica.persisted();
        return replica;
    }

    /** Like {@link #compactedLeader}, while sending n3 a snapshot in session 4. */
    private static CoreFixture sending() {
        CoreFixture replica = compactedLeader();
        replica.response(N3, mismatched(2, LogPosition.ZERO));
        return replica;
    }

    private static Effect snapshotTo(ReplicaKey peer, long session) {
        return new Effect.SendSnapshot(peer, 5, session);
    }

    // ---- starting a transfer

    @Test
    void aPeerThatAgreesOnlyBeforeTheBaseIsSentASnapshot() {
        assertThat(compactedLeader().response(N3, mismatched(2, at(1, 0)))).containsExactly(snapshotTo(N3, 4));
        assertThat(compactedLeader().response(N3, mismatched(2, at(2, 1)))).containsExactly(snapshotTo(N3, 4));
        assertThat(compactedLeader().response(N3, mismatched(2, LogPosition.ZERO))).containsExactly(snapshotTo(N3, 4));
    }

    @Test
    void peerThatMayMatchAtTheBaseIsProbedThere() {
        assertThat(compactedLeader().response(N3, mismatched(2, at(3, 2))))
                .as("the search goes back at least by one")
                .containsExactly(snapshotTo(N3, 4));
        CoreFixture replica = compactedLeader();
        replica.propose(1, "x");
        replica.step(new Input.PeerLost(ELECTED, N3, Lane.DATA));
        replica.compact(4, 0);
        assertThat(replica.response(N3, follows(2, ELECTED, 4))).as("another session").isEmpty();
    }

    @Test
    void firstProbeCanStartRightAfterTheBase() {
        CoreFixture replica = RoleFixtures.leader(voters(3).base(at(10, 3)).log().applied(10));

        assertThat(replica.response(N2, follows(1, ELECTED, 11)))
                .contains(send(N2, 7, leads(N2, 1, at(11, 5), 11, ELECTED), 0), new Effect.Apply(11, 11));
        assertThat(replica.response(N3, mismatched(2, at(10, 3))))
                .as("10@3 was asked for")
                .containsExactly(snapshotTo(N3, 4));
    }

    @Test
    void snapshotIsSentIfTheLogIsCompactedDuringARead() {
        CoreFixture replica = RoleFixtures.leader(voters(3));
        replica.response(N2, follows(1, ELECTED, 4));
        replica.response(N3, mismatched(2, at(1, 0)));
        assertThat(replica.response(N3, follows(3, ELECTED, 1)))
                .containsExactly(new Effect.ReadLog(N3, 3, 2, 3, 1 << 20));
        replica.compact(3, 0);

        assertThat(replica.step(new Input.LogRead(ELECTED, N3, 3, List.of(command(2, 1), command(3, 2)))))
                .containsExactly(snapshotTo(N3, 4));
    }

    @Test
    void peerBehindTheBaseGetsHeartbeatsAtIndexZero() {
        CoreFixture replica = RoleFixtures.leader(voters(3));
        replica.response(N2, follows(1, ELECTED, 4));
        replica.response(N3, mismatched(2, at(1, 0)));
        replica.response(N3, follows(3, ELECTED, 1));
        replica.compact(3, 0);

        List<Effect> effects = replica.timeReached(ELECTED + HEARTBEAT);
        assertThat(sentTo(N3, Message.AppendRequest.class, effects))
                .containsExactly(knows(4, leads(N3, 3, LogPosition.ZERO, 0, ELECTED + HEARTBEAT)));
        assertThat(sentTo(N2, Message.AppendRequest.class, effects))
                .containsExactly(leads(N2, 1, at(4, 5), 4, ELECTED + HEARTBEAT));
        assertThat(effects).contains(snapshotTo(N3, 4));
    }

    // ---- during a transfer

    @Test
    void onlyHeartbeatsAreSentDuringATransfer() {
        CoreFixture replica = sending();

        assertThat(sentTo(N3, Message.class, replica.propose(1, "x"))).isEmpty();
        assertThat(replica.response(N3, follows(4, ELECTED, 0))).isEmpty();
        List<Effect> effects = replica.timeReached(ELECTED + HEARTBEAT);
        assertThat(sentTo(N3, Message.AppendRequest.class, effects))
                .containsExactly(knows(4, leads(N3, 4, LogPosition.ZERO, 0, ELECTED + HEARTBEAT)));
        assertThat(effects).noneMatch(Effect.SendSnapshot.class::isInstance);
    }

    @Test
    void eachAcknowledgedChunkCountsAsQuorumContact() {
        CoreFixture replica = sending();
        replica.response(N3, takes(4, ELECTED + 900, Message.SnapshotResult.TAKEN));
        replica.at(ELECTED + 950).response(N3, takes(4, ELECTED + 900, Message.SnapshotResult.TAKEN));

        assertThat(replica.core.status().leaderContactNanos()).isEqualTo(ELECTED + 900);
    }

    @Test
    void mismatchDuringATransferIsIgnored() {
        assertThat(sending().response(N3, mismatched(4, at(2, 1)))).isEmpty();
    }

    @Test
    void brokenDataStreamDoesNotEndTheTransfer() {
        CoreFixture replica = sending();
        replica.step(new Input.PeerLost(ELECTED, N3, Lane.DATA));

        assertThat(replica.response(N3, takes(4, ELECTED, Message.SnapshotResult.INSTALLED)))
                .containsExactly(sendData(N3, 8, leads(N3, 5, at(4, 5), 4, ELECTED)));
    }

    // ---- ending a transfer

    @Test
    void peerIsProbedAfterItInstallsTheSnapshot() {
        CoreFixture replica = sending();

        assertThat(replica.response(N3, takes(4, ELECTED, Message.SnapshotResult.INSTALLED)))
                .containsExactly(sendData(N3, 8, leads(N3, 5, at(4, 5), 4, ELECTED)));
        assertThat(replica.response(N3, follows(5, 0, ELECTED, new Message.AppendResult.Mismatched(at(3, 2)))))
                .containsExactly(sendData(N3, 9, leads(N3, 6, at(3, 2), 4, ELECTED, CoreFixture.leaderChange(4, 5))));
    }

    @Test
    void peerIsProbedAtTheNextHeartbeatAfterALostTransfer() {
        CoreFixture replica = sending();

        assertThat(replica.step(new Input.PeerLost(ELECTED, N3, Lane.SNAPSHOT))).isEmpty();
        assertThat(replica.propose(1, "x")).noneMatch(Effect.SendSnapshot.class::isInstance);
        assertThat(replica.response(N3, takes(4, ELECTED, Message.SnapshotResult.INSTALLED)))
                .as("its session is over")
                .isEmpty();
        List<Effect> effects = replica.timeReached(ELECTED + HEARTBEAT);
        assertThat(effects).noneMatch(Effect.SendSnapshot.class::isInstance);
        assertThat(sentTo(N3, Message.AppendRequest.class, effects).getLast().prev()).isEqualTo(at(3, 2));
        assertThat(replica.response(N3, mismatched(5, LogPosition.ZERO))).containsExactly(snapshotTo(N3, 7));
    }

    @Test
    void peerThatReturnsWithTheSnapshotInstalledNeedsNoOther() {
        CoreFixture replica = sending();
        replica.step(new Input.PeerLost(ELECTED, N3, Lane.SNAPSHOT));
        replica.timeReached(ELECTED + HEARTBEAT);

        assertThat(replica.response(N3, follows(5, ELECTED + HEARTBEAT, 3)))
                .noneMatch(Effect.SendSnapshot.class::isInstance);
    }

    @Test
    void unreachedPeerIsProbedBeforeItIsSentASnapshot() {
        CoreFixture replica = compactedLeader();
        replica.step(new Input.PeerLost(ELECTED, N3, Lane.DATA));

        List<Effect> effects = replica.timeReached(ELECTED + HEARTBEAT);
        assertThat(effects).noneMatch(Effect.SendSnapshot.class::isInstance);
        assertThat(sentTo(N3, Message.AppendRequest.class, effects).getLast().prev()).isEqualTo(at(3, 2));
    }

    @Test
    void aPeerThatIsBusyIsAskedAgainWithTheNextHeartbeat() {
        CoreFixture replica = sending();

        assertThat(replica.response(N3, takes(3, ELECTED, Message.SnapshotResult.BUSY)))
                .as("another session")
                .isEmpty();
        assertThat(replica.response(N3, takes(4, ELECTED, Message.SnapshotResult.BUSY))).isEmpty();
        assertThat(sentTo(N3, Message.AppendRequest.class, replica.timeReached(ELECTED + HEARTBEAT)).getLast().prev())
                .isEqualTo(at(3, 2));
        assertThat(replica.response(N3, mismatched(5, LogPosition.ZERO))).containsExactly(snapshotTo(N3, 7));
    }

    @Test
    void lostSnapshotStreamIsIgnoredWithoutATransfer() {
        CoreFixture replica = compactedLeader();

        assertThat(replica.step(new Input.PeerLost(ELECTED, N2, Lane.SNAPSHOT))).isEmpty();
        assertThat(sentTo(N2, Message.AppendRequest.class, replica.propose(1, "x")))
                .as("appends flow on in the same session")
                .hasSize(1);
    }

    @Test
    void responseFromAnotherReplicaSessionOrEpochIsIgnored() {
        CoreFixture replica = sending();

        assertThat(replica.response(N3, takes(3, ELECTED, Message.SnapshotResult.INSTALLED))).isEmpty();
        assertThat(replica.response(otherDisk(N3), takes(4, ELECTED, Message.SnapshotResult.INSTALLED))).isEmpty();
        assertThat(replica.response(CoreFixture.N4, takes(4, ELECTED, Message.SnapshotResult.INSTALLED))).isEmpty();
        assertThat(replica.response(
                        N3,
                        new Message.SnapshotResponse(4, N1, 4, ELECTED, Message.SnapshotResult.INSTALLED)))
                .isEmpty();
        assertThat(replica.response(N3, takes(4, ELECTED, Message.SnapshotResult.FENCED))).isEmpty();
        assertThat(replica.response(N2, takes(1, ELECTED, Message.SnapshotResult.INSTALLED)))
                .as("no snapshot was requested")
                .isEmpty();
    }

    @Test
    void aRefusalIsCountedAndIsNotContact() {
        CoreFixture replica = sending();

        assertThat(replica.at(ELECTED + 500).response(N3, takes(4, ELECTED + 400, Message.SnapshotResult.REFUSED)))
                .containsExactly(new Effect.Refused(N3, "rejects this leader's requests although both are in the same epoch"));
        assertThat(replica.core.status().leaderContactNanos()).isEqualTo(ELECTED);
    }

    @Test
    void formerLeaderIgnoresSnapshotResponses() {
        CoreFixture replica = sending();
        replica.resign();

        assertThat(replica.response(N3, takes(4, ELECTED, Message.SnapshotResult.INSTALLED))).isEmpty();
        assertThat(replica.step(new Input.PeerLost(ELECTED, N3, Lane.SNAPSHOT))).isEmpty();
    }

    // ---- retaining the entries after a snapshot

    @Test
    void entriesAfterAnInFlightSnapshotAreRetainedUpToALimit() {
        CoreFixture replica = sending();

        assertThat(replica.compact(4, 3)).as("the base at the start of the transfer").isEmpty();
        assertThat(replica.compact(4, 4)).as("entries that n3 needs are compacted").containsExactly(compacted(4, STATE, base(4, 5)));
    }

    @Test
    void snapshotReceiverDelaysCompactionUntilItCatchesUp() {
        CoreFixture replica = sending();
        replica.response(N3, takes(4, ELECTED, Message.SnapshotResult.INSTALLED));

        assertThat(replica.compact(4, 3)).as("the snapshot is in place and ends before 4").isEmpty();
        replica.response(N3, follows(5, ELECTED, 4));
        assertThat(replica.compact(4, 3)).as("the peer has caught up").containsExactly(compacted(4, STATE, base(4, 5)));
    }

    @Test
    void retentionAfterASnapshotIsLimited() {
        CoreFixture replica = sending();
        replica.response(N3, takes(4, ELECTED, Message.SnapshotResult.INSTALLED));

        assertThat(replica.compact(4, 4)).as("entries that n3 needs are compacted").containsExactly(compacted(4, STATE, base(4, 5)));
    }

    @ParameterizedTest
    @CsvSource({"true,1,true", "true,29,true", "true,31,false", "false,1,true", "false,29,true", "false,31,false"})
    void silentSnapshotReceiverStopsDelayingCompaction(boolean installed, int silentTimeouts, boolean holds) {
        CoreFixture replica = sending();
        if (installed) {
            replica.response(N3, takes(4, ELECTED, Message.SnapshotResult.INSTALLED));
        }
        for (long time = ELECTED + HEARTBEAT; time <= ELECTED + silentTimeouts * T; time += HEARTBEAT) {
            replica.timeReached(time);
            replica.response(N2, follows(1, time, 4));
        }

        assertThat(replica.compact(4, 3)).isEqualTo(holds ? List.of() : List.of(compacted(4, STATE, base(4, 5))));
    }

    @Test
    void onlyASnapshotReceiverDelaysCompaction() {
        assertThat(compactedLeader().compact(4, 3)).containsExactly(compacted(4, STATE, base(4, 5)));
    }

    @ParameterizedTest
    @CsvSource({"n3,4,3,4", "n3,6,3,6", "n3,9,3,8", "n3,4,7,7", "n2,4,3,8"})
    void anAwaitedPeerKeepsJustTheEntriesThatItLacks(String awaited, long matched, long must, long base) {
        CoreFixture replica = compactedLeader();
        commitUpTo(replica, 9);
        replica.response(N3, follows(2, ELECTED, matched));

        replica.step(new Input.Compact(replica.now(), 8, must, Set.of(awaited)));

        assertThat(replica.core.logBase()).isEqualTo(base);
    }

    @Test
    void nothingIsKeptForAnAwaitedPeerThatHasNotAnswered() {
        CoreFixture replica = compactedLeader();

        replica.step(new Input.Compact(replica.now(), 4, 3, Set.of("n3")));

        assertThat(replica.core.logBase()).isEqualTo(4);
    }

    @Test
    void writesDuringTheCatchUpCauseNoSecondSnapshot() {
        CoreFixture replica = sending();
        replica.response(N3, takes(4, ELECTED, Message.SnapshotResult.INSTALLED));
        commitUpTo(replica, 9);
        replica.compact(8, 3);
        replica.response(N3, follows(5, ELECTED, 6));

        replica.compact(8, 3);
        assertThat(replica.core.logBase()).as("n3 has what was written before it installed").isEqualTo(6);

        replica.response(N3, follows(5, ELECTED, 9));
        commitUpTo(replica, 12);
        replica.compact(11, 3);
        assertThat(replica.core.logBase()).as("n3 had caught up, and is not awaited").isEqualTo(11);
    }

    /** Clients write 4 entries in each election timeout. */
    @ParameterizedTest
    @CsvSource({
        "0,0,25,false", "0,3,25,false", "0,0,36,true", "0,1,36,true", "0,3,36,true", "0,4,36,true",
        "60,3,55,false", "60,3,66,true"})
    void aPeerThatDoesNotGainLosesItsEntriesOnceItHasHadItsTime(
            int snapshotTimeouts, int entriesPerTimeout, int timeouts, boolean loses) {
        CoreFixture replica = installedAfter(snapshotTimeouts);

        long has = catchUp(replica, 4, entriesPerTimeout, timeouts);

        assertThat(replica.core.logBase() > has).isEqualTo(loses);
    }

    @ParameterizedTest
    @CsvSource({"0,0", "0,10", "0,22", "100,10", "100,90"})
    void aPeerThatIsSlowForAMomentAfterItsSnapshotKeepsItsEntries(int snapshotTimeouts, int slowTimeouts) {
        CoreFixture replica = installedAfter(snapshotTimeouts);

        long has = catchUp(replica, 4, 1, slowTimeouts);
        while (replica.end().index() - has > 5) {
            has = catchUp(replica, has, 5, 1);
            assertThat(replica.core.logBase()).isLessThanOrEqualTo(has);
        }
    }

    private static CoreFixture installedAfter(int timeouts) {
        CoreFixture replica = sending();
        commitUpTo(replica, 50);
        for (int i = 0; i < timeouts; i++) {
            passTimeout(replica, () -> takes(4, replica.now(), Message.SnapshotResult.TAKEN));
        }
        replica.response(N3, takes(4, replica.now(), Message.SnapshotResult.INSTALLED));
        return replica;
    }

    /** Returns the last index of n3. */
    private static long catchUp(CoreFixture replica, long from, int entriesPerTimeout, int timeouts) {
        long has = from;
        for (int i = 0; i < timeouts; i++) {
            long before = has;
            passTimeout(replica, () -> follows(5, replica.now(), before));
            commitUpTo(replica, replica.end().index() + 4);
            has += entriesPerTimeout;
            replica.response(N3, follows(5, replica.now(), has));
            replica.compact(replica.end().index() - 1, 3);
        }
        return has;
    }

    private static void passTimeout(CoreFixture replica, Supplier<Message.Response> answerOfN3) {
        long end = replica.now() + T;
        while (replica.now() < end) {
            replica.timeReached(Math.min(end, replica.now() + HEARTBEAT));
            replica.response(N2, follows(1, replica.now(), replica.end().index()));
            replica.response(N3, answerOfN3.get());
        }
        assertThat(replica.role().name()).isEqualTo(RoleName.LEADER);
    }

    private static void commitUpTo(CoreFixture replica, long index) {
        while (replica.end().index() < index) {
            replica.propose(replica.end().index(), "command");
        }
        replica.persisted();
        replica.response(N2, follows(1, ELECTED, index));
    }

    @Test
    void chunkAcknowledgementsAlonePreserveLeadership() {
        CoreFixture replica = sending();
        for (long time = ELECTED + HEARTBEAT; time <= ELECTED + 3 * T; time += HEARTBEAT) {
            replica.timeReached(time);
            replica.response(N3, takes(4, time, Message.SnapshotResult.TAKEN));
        }
        assertThat(replica.role().name()).isEqualTo(RoleName.LEADER);
    }
}
