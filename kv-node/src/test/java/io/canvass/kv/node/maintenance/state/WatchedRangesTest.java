package io.canvass.kv.node.maintenance.state;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.proto.kv.v1.WatchedResponse;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class WatchedRangesTest {
    private long millis;
    private final WatchedRanges one = new WatchedRanges(() -> millis, Host.SYSTEM.random());
    private final WatchedRanges other = new WatchedRanges(() -> millis - 123_456_789, Host.SYSTEM.random());

    private static List<KeySpan> keys(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> KeySpan.only(Bytes.ofUtf8("%040d".formatted(i)))).toList();
    }

    @Test
    void aRestartedNodeLearnsItsOwnRangesAgain() {
        one.addOwn(List.of(KeySpan.ALL, KeySpan.prefix(Bytes.ofUtf8("a/"))));
        other.addTold(one.tell(0));
        WatchedRanges restarted = new WatchedRanges(() -> 0, Host.SYSTEM.random());
        restarted.addTold(other.tell(0));

        assertThat(restarted.spans()).containsExactlyInAnyOrder(KeySpan.ALL, KeySpan.between(Bytes.ofUtf8("a/"), Bytes.ofUtf8("a0")));
    }

    @Test
    void nodesDoNotKeepARangeAliveByTellingEachOther() {
        one.addOwn(keys(0, 1));
        for (; millis <= WatchedRanges.MEMORY.toMillis(); millis += 60_000) {
            other.addTold(one.tell(0));
            one.addTold(other.tell(0));
            assertThat(other.spans()).hasSize(1);
        }
        other.addTold(one.tell(0));

        assertThat(other.spans()).isEmpty();
    }

    @Test
    void aRangeIsToldAtOnceAndThenOnlyAtEachRefresh() {
        WatchedResponse last = WatchedResponse.getDefaultInstance();
        int told = 0;
        for (; millis < 30 * WatchedRanges.REFRESH.toMillis(); millis += 10_000) {
            one.addOwn(keys(0, 1));
            last = one.tell(last.getPosition());
            told += last.getRangesCount();
            other.addTold(last);
            one.addTold(other.tell(0));
            assertThat(other.spans()).hasSize(1);
        }
        assertThat(told).isEqualTo(30);

        millis += Duration.ofHours(1).toMillis();
        other.addOwn(List.of());
        assertThat(other.spans()).hasSize(1);
    }

    @Test
    void aPositionOfAnotherRunGetsAllRanges() {
        one.addOwn(keys(0, 2));
        other.addOwn(keys(0, 2));

        assertThat(one.tell(other.tell(0).getPosition()).getRangesCount()).isEqualTo(2);
        assertThat(other.tell(one.tell(0).getPosition()).getRangesCount()).isEqualTo(2);
    }

    @Test
    void theStatedNumberFitsAndPushesOutRangesThatNobodyWatches() {
        one.addOwn(keys(20_000, 40_000));
        millis++;
        one.addOwn(keys(0, 20_000));

        assertThat(Set.copyOf(one.spans()).containsAll(keys(0, 20_000))).isTrue();
        assertThat(one.tell(0).getSerializedSize()).isLessThan(2 << 20);
    }
}
