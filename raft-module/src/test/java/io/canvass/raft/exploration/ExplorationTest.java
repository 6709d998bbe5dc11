package io.canvass.raft.exploration;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Explores small models completely. The invariants must hold, and the interesting situations must occur. */
@Tag("full")
class ExplorationTest {
    private static final String FOLLOWERS_COMMIT =
            "--led 1 --proposals 1 --heartbeats 0 --in-flight 3";

    private static Report explore(String options) {
        Report report = new Exploration(Bounds.parse(List.of(options.split(" ", -1))), line -> {}).run();
        Exploration.Finding finding = report.finding();
        assertThat(finding == null ? List.of() : finding.walk().lines()).as("the path to a violation").isEmpty();
        return report;
    }

    private static void assertSeen(Report report, int leastStates, Set<CoverageGoal> sights) {
        assertThat(report.exhausted()).as("the whole model was explored").isTrue();
        assertThat(report.states()).isGreaterThanOrEqualTo(leastStates);
        assertThat(sights).allSatisfy(sight -> assertThat(report.seen(sight)).as(sight.words()).isPositive());
    }

    @Test
    void electionsOfTwoEpochsFromTheStart() {
        assertSeen(
                explore("--timeouts 2 --in-flight 3 --heartbeats 1"),
                100_000,
                EnumSet.of(
                        CoverageGoal.LEADER,
                        CoverageGoal.LEADER_OF_THE_SECOND_EPOCH,
                        CoverageGoal.TWO_LEADERS_AT_ONCE,
                        CoverageGoal.ENTRY_OF_AN_EPOCH_COMMITTED,
                        CoverageGoal.LOGS_IN_CONFLICT,
                        CoverageGoal.STALE_GRANT_AFTER_CONTACT,
                        CoverageGoal.STALE_GRANT_IN_A_NEWER_ROUND));
    }

    @Test
    void aLeaderLosesItsQuorumWhileClocksRunOn() {
        assertSeen(
                explore("--led 1 --timeouts 1 --in-flight 3 --heartbeats 2 --pauses 1"),
                10_000,
                EnumSet.of(CoverageGoal.RESIGNED_LEADER, CoverageGoal.TWO_LEADERS_AT_ONCE));
    }

    @Test
    void grantsGrowOldWhileClocksRunOn() {
        assertSeen(
                explore("--led 1 --timeouts 2 --in-flight 3 --heartbeats 1 --pauses 1"),
                150_000,
                EnumSet.of(
                        CoverageGoal.LEADER_OF_THE_SECOND_EPOCH,
                        CoverageGoal.STALE_GRANT_AFTER_CONTACT,
                        CoverageGoal.GRANT_AFTER_THE_TIMER,
                        CoverageGoal.GRANT_BEFORE_THE_OWN_TURN));
    }

    @Test
    void aReplicaCrashesWhileItsDiskIsSlow() {
        assertSeen(
                explore("--led 1 --timeouts 1 --in-flight 3 --heartbeats 2 --restarts 1 --slow-writes 1"),
                150_000,
                EnumSet.of(CoverageGoal.WRITE_LEFT_UNDONE, CoverageGoal.JUST_STARTED, CoverageGoal.VOTE_REQUEST_OF_A_DEAD_CANDIDATE));
    }

    @Test
    void readsCoverWhatAFollowerHasCommitted() {
        assertSeen(
                explore(FOLLOWERS_COMMIT + " --timeouts 0 --reads 2"),
                1_000,
                EnumSet.of(
                        CoverageGoal.FOLLOWER_AHEAD_OF_ITS_LEADER,
                        CoverageGoal.ANNOUNCED_READ_INDEX,
                        CoverageGoal.READ_SERVED));
    }

    @Test
    @Tag("long")
    void aLeaderCrashesAroundItsAnnouncement() {
        assertSeen(
                explore(FOLLOWERS_COMMIT + " --timeouts 0 --reads 1 --restarts 1 --slow-writes 1"),
                1_000,
                EnumSet.of(CoverageGoal.ANNOUNCEMENT_OF_A_DEAD_LEADER, CoverageGoal.WRITE_LEFT_UNDONE));
    }

    @Test
    @Tag("long")
    void followersCommitAroundAnElection() {
        assertSeen(
                explore(FOLLOWERS_COMMIT + " --timeouts 1 --reads 1 --restarts 1"),
                1_000,
                EnumSet.of(CoverageGoal.FOLLOWER_AHEAD_OF_ITS_LEADER, CoverageGoal.LEADER_OF_THE_SECOND_EPOCH));
    }

    @Test
    @Tag("long")
    void followersCommitAroundAChangeOfMembers() {
        assertSeen(
                explore(FOLLOWERS_COMMIT + " --timeouts 0 --reads 1 --demotions 1"),
                1_000,
                EnumSet.of(CoverageGoal.FOLLOWER_AHEAD_OF_ITS_LEADER, CoverageGoal.OBSERVER));
    }

    @Test
    @Tag("long")
    void followersCommitBesideAnOldPeer() {
        assertSeen(
                explore(FOLLOWERS_COMMIT + " --timeouts 0 --reads 2 --old-peer 1"),
                1_000,
                EnumSet.of(CoverageGoal.FOLLOWER_AHEAD_OF_ITS_LEADER, CoverageGoal.READ_SERVED));
    }

    @Test
    void anOldPeerAmongThree() {
        assertSeen(
                explore("--timeouts 2 --in-flight 2 --heartbeats 0 --old-peer 1"),
                5_000,
                EnumSet.of(CoverageGoal.LEADER, CoverageGoal.LEADER_OF_THE_SECOND_EPOCH));
    }

    @Test
    void votesRespectLeasePromises() {
        assertSeen(
                explore("--led 1 --timeouts 2 --in-flight 3 --heartbeats 1 --lease-reads 1 --evidence 1"),
                10_000,
                EnumSet.of(
                        CoverageGoal.LEADER_OF_THE_SECOND_EPOCH,
                        CoverageGoal.STALE_GRANT_AFTER_CONTACT,
                        CoverageGoal.EVIDENCE_IGNORED_UNDER_A_LEASE));
    }

    @Test
    void oneFollowerWithFalseEvidenceStartsNoElection() {
        Report report = explore("--led 1 --timeouts 0 --turns 4 --evidence 1 --in-flight 3");
        assertSeen(
                report,
                1_000,
                EnumSet.of(
                        CoverageGoal.FALSE_EVIDENCE,
                        CoverageGoal.STALE_EVIDENCE_IGNORED,
                        CoverageGoal.EVIDENCE_UNDONE_BY_CONTACT,
                        CoverageGoal.REPEAT,
                        CoverageGoal.LAST_REPEAT));
        assertThat(report.seen(CoverageGoal.CANDIDATE)).isZero();
    }

    @Test
    void twoFollowersWithEvidenceReplaceACrashedLeaderWithoutATimeout() {
        assertSeen(
                explore("--led 1 --timeouts 0 --turns 2 --evidence 2 --in-flight 2 --heartbeats 0 --restarts 1"),
                1_000,
                EnumSet.of(
                        CoverageGoal.TRUE_EVIDENCE,
                        CoverageGoal.CANDIDATE,
                        CoverageGoal.CANDIDATE_ON_EVIDENCE,
                        CoverageGoal.LEADER_OF_THE_SECOND_EPOCH));
    }

    @Test
    void votesSplitAfterTheLossOfALeader() {
        assertSeen(
                explore("--led 1 --timeouts 0 --turns 2 --evidence 2 --in-flight 3 --heartbeats 0"),
                1_000,
                EnumSet.of(CoverageGoal.REPEAT_AFTER_A_SPLIT_VOTE));
    }
}
