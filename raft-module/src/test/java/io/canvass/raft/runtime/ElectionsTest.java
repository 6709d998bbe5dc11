package io.canvass.raft.runtime;

import java.nio.file.Path;
import java.util.List;

import io.canvass.raft.core.RoundSummary;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The election records and counters of running nodes. */
@Timeout(180)
@Tag("gate")
class ElectionsTest {
    @TempDir
    Path directory;

    @Test
    void remainingNodesRecordTheElectionAfterTheLeaderStops() throws Exception {
        try (LocalGroup group = new LocalGroup(directory, 3)) {
            group.startAll();
            String first = group.awaitLeader();
            long epoch = group.node(first).status().epoch();
            group.stop(first);
            String second = group.awaitLeader();
            Election won = await().atMost(LocalGroup.PATIENCE)
                    .until(() -> group.node(second).elections().getLast(), Election::isOver);
            assertThat(won.leader()).isEqualTo(second);
            assertThat(won.epoch()).isGreaterThan(epoch);
            assertThat(won.story()).contains(second + " leads epoch " + won.epoch());
            assertThat(won.steps().getLast()).isInstanceOfSatisfying(Election.Step.Asked.class, asked -> {
                assertThat(asked.round().ending()).isEqualTo(RoundSummary.Ending.WON);
                assertThat(asked.grantedBy()).contains(second).hasSize(2).doesNotContain(first);
            });
            String third = group.running().stream().filter(id -> !id.equals(second)).findFirst().orElseThrow();
            Election followed = await().atMost(LocalGroup.PATIENCE)
                    .until(() -> group.node(third).elections().getLast(), e -> e.isOver() && e.leader().equals(second));
            assertThat(followed.story()).contains(third + " follows " + second);
            assertThat(followed.steps())
                    .as(followed.story())
                    .anyMatch(step -> step instanceof Election.Step.Voted voted
                            && voted.candidate().nodeId().equals(second) && voted.epoch() == won.epoch());
        }
    }

    @Test
    void lastRunningNodeRecordsUnansweredRounds() throws Exception {
        try (LocalGroup group = new LocalGroup(directory, 3)) {
            group.startAll();
            String alone = group.awaitLeader();
            List<String> others = group.ids().stream().filter(id -> !id.equals(alone)).toList();
            others.forEach(group::stop);
            group.expectTimeouts();
            Election open = await().atMost(LocalGroup.PATIENCE)
                    .until(
                            () -> group.node(alone).elections().getLast(), e -> !e.isOver() && e.steps().size() >= 2);
            assertThat(open.isOver()).isFalse();
            assertThat(open.cause()).as(open.story()).isNotEqualTo(Election.Cause.STARTED);
            // The other nodes were stopped one at a time, so they may still have answered the first rounds.
            Election later = await().atMost(LocalGroup.PATIENCE)
                    .until(
                            () -> group.node(alone).elections().getLast(),
                            e -> e.steps().getLast() instanceof Election.Step.Asked asked
                                    && asked.unanswered().equals(others)
                                    && asked.grantedBy().equals(List.of(alone)));
            assertThat(later.isOver()).isFalse();
            assertThat(later.story()).contains("no answer from " + String.join(", ", others), "No leader yet");
        }
    }
}
