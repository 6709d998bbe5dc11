package io.canvass.kv.node.health;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

import io.canvass.kv.node.cluster.membership.MemberState;
import io.canvass.kv.node.replication.FakeRaft;
import io.canvass.kv.node.replication.Gates;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.health.contributor.Status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.when;

/** After a pause of the whole process, the loop and a waiting write look as old as if they had hung. */
class ProcessPauseTest {
    private final Host host = mock(Host.class, CALLS_REAL_METHODS);
    private final FakeRaft raft = spy(new FakeRaft(Statuses.follower().get()));
    private final NodeHealth health = new NodeHealth(host, raft, Gates.open(), MemberState.Member::new,
            new EmptyStore(), Map.of(), HealthSettings.DEFAULTS, List.of());
    private long nowMillis;

    static List<Named<LongFunction<Statuses>>> waits() {
        return List.of(Named.of("loop", millis -> Statuses.follower().loopAge(millis)),
                Named.of("write", millis -> Statuses.follower().stalledWrite(millis)));
    }

    @ParameterizedTest
    @MethodSource("waits")
    void aPauseDoesNotCountButTheHangAroundItDoes(LongFunction<Statuses> wait) {
        run(20_000, wait);
        advance(60_000, wait);
        assertThat(health.liveness().getStatus()).isEqualTo(Status.UP);
        assertThat(health.cannotServe()).isEmpty();

        run(9000, wait);
        assertThat(health.liveness().getStatus()).isEqualTo(Status.UP);

        run(1000, wait);
        assertThat(health.liveness().getStatus()).isEqualTo(Status.DOWN);
        assertThat(health.cannotServe()).isPresent();
    }

    @Test
    void aNodeStaysReadyAfterAPauseUnlessItsLoopHangs() {
        // A loop that does not run hears no leader, and its clock stands still.
        LongFunction<Statuses> wait = millis -> Statuses.follower().leader(Statuses.replica(0), millis).loopAge(millis);
        when(raft.listeningNanos()).thenReturn(0L);
        run(250, wait);

        advance(60_000, wait);
        assertThat(health.notReady()).isEmpty();
        assertThat(health.cluster().getStatus()).as("no leader has been heard yet").isEqualTo(Status.DOWN);

        run(10_000, wait);
        assertThat(health.readiness().getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
    }

    private void run(long millis, LongFunction<Statuses> wait) {
        for (long left = millis; left > 0; left -= 250) {
            advance(250, wait);
            health.tick();
        }
    }

    private void advance(long millis, LongFunction<Statuses> wait) {
        nowMillis += millis;
        when(host.nanoTime()).thenReturn(TimeUnit.MILLISECONDS.toNanos(nowMillis));
        raft.status(wait.apply(nowMillis));
    }
}
