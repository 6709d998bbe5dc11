package io.canvass.kv.tools;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;

import io.canvass.kv.tools.cli.ExitStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code kvctl member replace --wait}. */
class ReplacementWaitTest {
    private static final String LOOK = "GET /v1/cluster";
    private static final String REPLACE = "POST /v1/cluster/members/kv-3/replace";
    private static final String DOWN = cluster("'voter':true,'directoryId':'old','connected':false");
    private static final String RETURNED = cluster("'voter':true,'directoryId':'old','seenDirectoryId':'new','connected':true");
    private static final String OBSERVER = cluster("'voter':false,'promote':'auto','directoryId':'new','connected':true");
    private static final String VOTER = cluster("'voter':true,'directoryId':'new','connected':true");

    private final FakeCluster node = new FakeCluster();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    ReplacementWaitTest() throws IOException {}

    @AfterEach
    void close() {
        node.close();
    }

    private static String cluster(String member) {
        return ("{'source':{'leads':true},'configuration':{'committed':true},'members':[{'id':'kv-3'," + member + "}]}").replace('\'', '"');
    }

    private int replace(String... words) {
        String[] command = Stream.concat(Stream.of("member", "replace", "--url", node.url()), Stream.of(words)).toArray(String[]::new);
        return Kvctl.run(new PrintWriter(out, true), new PrintWriter(err, true), command);
    }

    @Test
    void itReplacesTheMemberOnceItHasReturnedAndEndsWhenItVotes() {
        node.answersInTurn(DOWN, RETURNED, "{\"index\":9}", OBSERVER, VOTER);
        assertThat(replace("kv-3", "--wait", "1h")).as(err.toString()).isEqualTo(ExitStatus.DONE);
        assertThat(node.asked()).containsExactly(LOOK, LOOK, REPLACE, LOOK, LOOK);
        assertThat(out.toString()).contains("(log index 9)", "kv-3 is connected as a voter, with the directory new.");
    }

    @Test
    void eachNewDirectoryIsTakenOnce() {
        node.answersInTurn(RETURNED, "{}", RETURNED, RETURNED.replace("new", "newer"), "{}", VOTER);
        assertThat(replace("kv-3", "--wait", "1h")).isEqualTo(ExitStatus.DONE);
        assertThat(node.asked()).containsExactly(LOOK, REPLACE, LOOK, LOOK, REPLACE, LOOK);
    }

    @Test
    void aMemberThatTheLeaderHasReplacedIsOnlyAwaited() {
        node.answersInTurn(OBSERVER, VOTER);
        assertThat(replace("kv-3", "--wait", "1h")).isEqualTo(ExitStatus.DONE);
        assertThat(node.asked()).containsExactly(LOOK, LOOK);
    }

    @Test
    void aPermanentObserverIsNotExpectedToVote() {
        node.answersInTurn(OBSERVER.replace("auto", "manual"));
        assertThat(replace("kv-3", "--wait", "0s")).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("as an observer");
    }

    @Test
    void aFollowersViewOrAnUncommittedPromotionIsNotEnough() {
        node.answersInTurn(VOTER.replace("\"leads\":true", "\"leads\":false"), VOTER.replace("\"committed\":true", "\"committed\":false"));
        assertThat(replace("kv-3", "--wait", "0s")).isEqualTo(ExitStatus.REFUSED);
        assertThat(replace("kv-3", "--wait", "0s")).isEqualTo(ExitStatus.REFUSED);
    }

    @Test
    void aTimeoutSaysWhetherTheMemberWasReplaced() {
        node.answersInTurn(DOWN, RETURNED);
        assertThat(replace("kv-3", "--wait", "0s")).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains("Nothing was changed");
        assertThat(replace("kv-3", "--wait", "0s")).isEqualTo(ExitStatus.UNKNOWN);
        assertThat(err.toString()).contains("kv-3 was replaced, but has not caught up");
    }

    @Test
    void anUnknownMemberOrADryRunIsRefusedAtOnce() {
        node.answersInTurn(DOWN);
        assertThat(replace("kv-9", "--wait", "1h")).isEqualTo(ExitStatus.REFUSED);
        assertThat(replace("kv-3", "--wait", "1h", "--dry-run")).isEqualTo(ExitStatus.USAGE);
        assertThat(node.asked()).containsExactly(LOOK);
    }
}
