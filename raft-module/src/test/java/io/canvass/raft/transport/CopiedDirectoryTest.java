package io.canvass.raft.transport;

import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.canvass.raft.transport.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A data directory that was copied instead of moved, so that two processes run as one replica. No test with real
 * processes lets the copy start first.
 */
@Tag("gate")
class CopiedDirectoryTest {
    private final TestNode member = TestNode.start("n1", 1);

    @AfterEach
    void close() {
        member.close();
    }

    private TestNode join(long starts) {
        TestNode node = TestNode.start("n2", starts);
        node.dial(member.member());
        return node;
    }

    private TestNode joined(long starts) {
        TestNode node = join(starts);
        node.awaitConnectedTo(member);
        return node;
    }

    private void assertRefused(TestNode copy, TestNode kept) {
        await().until(() -> !copy.withdrawn.isEmpty());
        assertThat(copy.withdrawn.getFirst()).contains(copy.key.toString(), "copy", "Stop it");
        assertThat(copy.transport.duplicates()).containsOnlyKeys(copy.key.toString());
        assertThat(member.transport.duplicates().get(copy.key.toString())).contains("Two processes run as", "127.0.0.1");
        assertThat(kept.withdrawn).isEmpty();
        assertThat(kept.lost).isEmpty();
        assertIsAnswered(kept);
    }

    private void assertIsAnswered(TestNode node) {
        node.transport.send(member.key, Lane.CONTROL, 1, Messages.voteRequest(member.key));
        await().until(() -> member.received.size() == 1);
        Transport.Inbound request = member.received.getFirst();
        Message answer = Messages.voteResponse(ReplicaKey.NONE);
        member.transport.send(request.from(), request.lane(), request.correlation(), answer);
        await().until(() -> node.received.size() == 1);
    }

    @Test
    void aCopyThatIsStartedWhileTheOriginalRunsIsRefusedAndBothSidesReportIt() {
        try (TestNode original = joined(3);
                TestNode copy = join(4)) {
            assertRefused(copy, original);
        }
    }

    @Test
    void aCopyWithManyMoreStartsDoesNotTakeTheOriginalsPlace() {
        try (TestNode original = joined(3);
                TestNode copy = join(300)) {
            assertRefused(copy, original);
        }
    }

    @Test
    void anOriginalThatIsStartedAgainAfterItsCopyIsRefused() {
        try (TestNode copy = joined(4);
                TestNode original = join(4)) {
            assertRefused(original, copy);
        }
    }

    @Test
    void anOriginalThatWasCutOffWhileItsCopyTookItsPlaceIsRefused() {
        try (TestNode copy = joined(4);
                TestNode original = join(3)) {
            assertRefused(original, copy);
        }
    }

    @Test
    void aCopyThatIsDialledIsRefusedToo() {
        try (TestNode original = joined(3);
                TestNode copy = TestNode.start("n2", 4)) {
            member.dial(copy.member());
            await().until(() -> member.refusals(RefusalReason.DIRECTORY_IN_USE) > 0);
            assertThat(member.isConnectedTo("n2")).isFalse();
            assertThat(original.lost).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"4, 4", "4, 5", "5, 4"})
    void aCloneThatStartsFirstYieldsToTheProcessAtTheMembersAddress(long cloneStarts, long originalStarts) {
        TransportConfig home = homeOfAStoppedMember(3);
        for (long starts = 4; starts < cloneStarts; starts++) {
            joined(starts).close();
        }
        try (TestNode clone = joined(cloneStarts);
                TestNode original = TestNode.start(home, originalStarts)) {
            original.dial(member.member());
            original.awaitConnectedTo(member);
            member.awaitConnectedTo(original);
            assertRefused(clone, original);
        }
    }

    @Test
    void aCloneThatHasLedKeepsItsPlace() {
        TransportConfig home = homeOfAStoppedMember(3);
        try (TestNode clone = joined(4)) {
            clone.transport.send(member.key, Lane.CONTROL, 1, Messages.heartbeat(member.key));
            await().until(() -> member.received.size() == 1);
            member.received.clear();
            try (TestNode original = TestNode.start(home, 4)) {
                original.dial(member.member());
                assertRefused(original, clone);
            }
        }
    }

    @Test
    void aRolledBackDirectoryIsRefusedAlsoAtTheMembersAddress() {
        TransportConfig home = homeOfAStoppedMember(3);
        try (TestNode moved = joined(4);
                TestNode rolledBack = TestNode.start(home, 3)) {
            rolledBack.dial(member.member());
            assertRefused(rolledBack, moved);
        }
    }

    /** The member keeps dialling the address at which n2 has run. */
    private TransportConfig homeOfAStoppedMember(long starts) {
        TransportConfig home = TestNode.config("n2", Ports.next());
        try (TestNode before = TestNode.start(home, starts)) {
            member.dial(before.member());
            member.awaitConnectedTo(before);
        }
        await().until(() -> member.lost.size() == 2);
        return home;
    }

    @Test
    void restartIsNotMistakenForACopy() {
        for (long starts = 1; starts <= 5; starts++) {
            try (TestNode node = joined(starts)) {
                assertThat(node.withdrawn).isEmpty();
            }
        }
        assertThat(member.transport.duplicates()).isEmpty();
    }

    @Test
    void alarmLastsUntilAnOperatorClearsIt() {
        try (TestNode original = joined(3);
                TestNode copy = join(3)) {
            assertRefused(copy, original);
        }
        member.transport.forgetDuplicates();
        assertThat(member.transport.duplicates()).isEmpty();
    }

    @Test
    void refusedDirectoryIsAcceptedAfterTheOtherProcessStopsAndTheAlarmIsCleared() {
        try (TestNode stopped = joined(20);
                TestNode kept = join(6)) {
            assertRefused(kept, stopped);
        }
        member.transport.forgetDuplicates();
        try (TestNode kept = joined(7)) {
            assertThat(kept.withdrawn).isEmpty();
        }
        assertThat(member.transport.duplicates()).isEmpty();
    }
}
