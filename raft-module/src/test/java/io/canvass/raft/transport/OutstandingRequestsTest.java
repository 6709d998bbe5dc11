package io.canvass.raft.transport;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.canvass.raft.core.Lane;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

import static io.canvass.raft.transport.OutstandingRequests.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class OutstandingRequestsTest {
    private static final int LIMIT = 256;
    private static final long FIRST = 1000;

    private final OutstandingRequests outstanding = new OutstandingRequests(FIRST, LIMIT);

    @Test
    void aRequestIsAnsweredOnce() {
        assertThat(outstanding.add(5)).isEqualTo(FIRST);
        assertThat(outstanding.remove(FIRST)).isEqualTo(5);
        assertThat(outstanding.remove(FIRST)).isEqualTo(NONE);
    }

    @Test
    void aNumberThatWasNotGivenOutIsNotOutstanding() {
        assertThat(outstanding.remove(FIRST)).isEqualTo(NONE);
        outstanding.add(5);
        assertThat(outstanding.remove(FIRST - 1)).isEqualTo(NONE);
        assertThat(outstanding.remove(FIRST + 1)).isEqualTo(NONE);
        assertThat(outstanding.remove(0)).isEqualTo(NONE);
        assertThat(outstanding.remove(Long.MAX_VALUE)).isEqualTo(NONE);
    }

    @Test
    void theOldestIsForgottenOnlyBeyondTheLimit() {
        for (int i = 0; i <= LIMIT; i++) {
            outstanding.add(i);
        }
        assertThat(outstanding.remove(FIRST)).isEqualTo(NONE);
        for (int i = 1; i <= LIMIT; i++) {
            assertThat(outstanding.remove(FIRST + i)).isEqualTo(i);
        }
    }

    @Test
    void tenThousandRequestsCanBeOutstanding() {
        OutstandingRequests reads = new OutstandingRequests(FIRST, StreamBounds.outstandingRequests(Lane.CONTROL));
        for (int i = 0; i < 10_000; i++) {
            reads.add(i);
        }
        for (int i = 0; i < 10_000; i++) {
            assertThat(reads.remove(FIRST + i)).isEqualTo(i);
        }
    }

    @Test
    void negativeCorrelationIdThrows() {
        assertThatThrownBy(() -> outstanding.add(-1)).isInstanceOf(IllegalArgumentException.class);
    }

    /** An even number n adds the value n / 2. An odd number n answers the request n / 2 places before the next request. */
    @Property(tries = 200)
    void behavesLikeAMapBelowItsLimit(@ForAll List<@IntRange(min = 0, max = 100) Integer> steps) {
        OutstandingRequests tested = new OutstandingRequests(FIRST, 1 << 16);
        Map<Long, Long> model = new HashMap<>();
        long next = FIRST;
        for (int step : steps) {
            if (step % 2 == 0) {
                assertThat(tested.add(step / 2)).isEqualTo(next);
                model.put(next, (long) step / 2);
                next++;
            } else {
                Long expected = model.remove(next - step / 2);
                assertThat(tested.remove(next - step / 2)).isEqualTo(expected == null ? NONE : expected);
            }
        }
    }
}
