package io.canvass.raft.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.Message.AppendRequest;
import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.ReplicaKey;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Node 2 leads. Of three voters, it needs node 3, and node 1 is spare. */
class PacerTest {
    private static final long T = 1_000_000_000;
    private static final long INTERVAL = T / 100;
    private static final UUID CLUSTER = new UUID(1, 0);
    private static final RaftConfig CONFIG = RaftConfig.of(CLUSTER, node(2), T);
    private static final ReplicaKey SPARE = node(1);
    private static final ReplicaKey NEEDED = node(3);

    private final List<AppendRequest> sent = new ArrayList<>();
    private Pacer pacer = pacer(CONFIG);
    private long now;
    private boolean spareIsAhead;

    @BeforeEach
    void beginSteadyLoad() {
        review(3);
        useUpTheBurst(SPARE);
    }

    @Test
    void heldAppendsLeaveAsOneAfterTheInterval() {
        send(append(SPARE, 1, 1, 1, 10));
        send(append(SPARE, 1, 2, 3, 10));
        now = INTERVAL - 1;
        review(3);
        assertThat(sent).isEmpty();
        assertThat(pacer.deadlineNanos()).isEqualTo(INTERVAL);

        now = INTERVAL;
        review(3);

        assertThat(sent).containsExactly(append(SPARE, 1, 1, 3, 10));
        assertThat(pacer.deadlineNanos()).isEqualTo(Outcome.NEVER);
    }

    @Test
    void onlyTheNewestHeartbeatIsSent() {
        send(heartbeat(SPARE, 4));
        now = INTERVAL;
        send(heartbeat(SPARE, 5));

        assertThat(sent).containsExactly(heartbeat(SPARE, 5));
    }

    @ParameterizedTest
    @CsvSource({"2, 2, 10", "1, 3, 10", "1, 2, 1048576"})
    void anotherSessionAGapOrALargeAppendIsNotJoined(long session, long index, int bytes) {
        send(append(SPARE, 1, 1, 1, 10));
        now = INTERVAL;
        send(append(SPARE, session, index, index, bytes));

        assertThat(sent).containsExactly(append(SPARE, 1, 1, 1, 10), append(SPARE, session, index, index, bytes));
    }

    @Test
    void halfOfTheWindowIsSentAtOnce() {
        int half = CONFIG.maxInflightAppends() / 2;
        IntStream.rangeClosed(1, half).forEach(index -> send(append(SPARE, 1, index, index, 10)));
        send(append(SPARE, 1, half + 1, half + 1, CONFIG.maxAppendBytes() / 2));

        assertThat(sent).extracting(request -> request.entries().size()).containsExactly(half, 1);
    }

    @Test
    void nothingIsHeldWhileTheSpareFollowerIsAhead() {
        send(append(SPARE, 1, 2, 2, 10));
        spareIsAhead = true;
        review(3);
        send(append(SPARE, 1, 3, 3, 10));
        assertThat(sent).hasSize(2);

        spareIsAhead = false;
        send(append(SPARE, 1, 4, 4, 10));
        assertThat(sent).hasSize(2);
    }

    @Test
    void nothingIsHeldForAFollowerWithReaders() {
        send(append(SPARE, 1, 1, 1, 10));
        pacer.received(SPARE, new Message.ReadIndexRequest(CLUSTER, node(2), 1, 1), now);
        review(3);
        send(append(SPARE, 1, 2, 2, 10));
        assertThat(sent).hasSize(2);

        now = T;
        useUpTheBurst(SPARE);
        send(append(SPARE, 1, 3, 3, 10));
        assertThat(sent).isEmpty();
    }

    @Test
    void theVotersAfterTheLeaderAreNeeded() {
        send(append(SPARE, 1, 1, 1, 10));
        review(5);
        assertThat(sent).as("held before the members changed").hasSize(1);

        List<ReplicaKey> followers = List.of(node(1), node(3), node(4), node(5));
        followers.forEach(this::useUpTheBurst);
        followers.forEach(follower -> send(heartbeat(follower, 1)));

        assertThat(sent).extracting(AppendRequest::to).containsExactly(node(3), node(4));
    }

    @Test
    void theEndOfLeadershipDropsWhatIsHeld() {
        send(heartbeat(SPARE, 1));
        pacer.clear();
        now = T;
        review(3);

        assertThat(sent).isEmpty();
    }

    @Test
    void withoutACommitDelayNothingIsHeld() {
        pacer = pacer(new RaftConfig(CLUSTER, node(2), T, T / 10, 0, 1000, 1000, 1000, 1000, 1000, 1000, 1, false));
        review(3);
        useUpTheBurst(SPARE);
        send(heartbeat(SPARE, 1));

        assertThat(sent).hasSize(1);
    }

    private Pacer pacer(RaftConfig config) {
        return new Pacer(config, (one, other) -> spareIsAhead && one.equals(SPARE) && other.equals(NEEDED),
                send -> sent.add((AppendRequest) send.message()));
    }

    private void useUpTheBurst(ReplicaKey follower) {
        sent.clear();
        IntStream.range(0, Pacer.BURST).forEach(_ -> send(heartbeat(follower, 0)));
        assertThat(sent).hasSize(Pacer.BURST);
        sent.clear();
    }

    private void review(int voters) {
        pacer.review(Configuration.ofVoters(IntStream.rangeClosed(1, voters).mapToObj(n -> new Configuration.Member(node(n), "n:" + n)).toList()), now);
    }

    private void send(AppendRequest request) {
        pacer.send(new Effect.Send(request.to(), request.entries().isEmpty() ? Lane.CONTROL : Lane.DATA, 1, request, 0), now);
    }

    private static AppendRequest heartbeat(ReplicaKey to, long match) {
        return append(to, 1, match + 1, match, 0);
    }

    /** The commit index, the read sequence and the time all follow from the last index. */
    private static AppendRequest append(ReplicaKey to, long session, long first, long last, int bytes) {
        List<Entry> entries =
                LongStream.rangeClosed(first, last).mapToObj(index -> new Entry(index, 1, EntryKind.COMMAND, 0, Bytes.wrap(new byte[bytes]))).toList();
        return new AppendRequest(CLUSTER, to, 1, session, new LogPosition(1, first - 1), entries, last, last + 10, last + 20, last + 30);
    }

    private static ReplicaKey node(int number) {
        return new ReplicaKey("n" + number, new UUID(1, number));
    }
}
