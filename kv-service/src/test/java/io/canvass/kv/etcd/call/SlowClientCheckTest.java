package io.canvass.kv.etcd.call;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

/** A response seems to wait for its client, but the event loop may be the slow one. */
class SlowClientCheckTest {
    private static final Duration SILENCE = Duration.ofSeconds(2);
    private static final Duration BODY_TIMEOUT = Duration.ofSeconds(30);

    private final Exchange<?, ?> call = mock(Exchange.class);
    private final Link link = mock(Link.class);
    private final Inbox inbox = mock(Inbox.class);
    private final Outbox outbox = mock(Outbox.class);
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final List<Duration> delays = new ArrayList<>();
    private Duration now = Duration.ZERO;

    @BeforeEach
    void aStallIsNoticed() {
        doAnswer(invocation -> loop.add(invocation.getArgument(0))).when(call).onLoop(any());
        doAnswer(invocation -> delays.add(Duration.ofNanos(invocation.getArgument(0))) && loop.add(invocation.getArgument(1)))
                .when(call).onLoopAfter(anyLong(), any());
        doReturn(link).when(call).link();
        SlowClientCheck check = new SlowClientCheck(call, inbox, outbox, BODY_TIMEOUT.toNanos(), () -> now.toNanos(), () -> now.toNanos());
        now = SILENCE.plusNanos(1);
        doReturn(now.toNanos()).when(outbox).waitedNanos(anyLong());
        check.cutIfStalled(SILENCE);
    }

    @ParameterizedTest
    @CsvSource({"0, 100", "3000, 3100"})
    void theSecondLookWaitsLongerByTheLagOfTheLoop(long lagMillis, long delayMillis) {
        now = now.plusMillis(lagMillis);
        loop.remove().run();
        assertThat(delays).containsExactly(Duration.ofMillis(delayMillis));
        verify(call, never()).abort(any());

        loop.remove().run();
        verify(call).abort(Backlog.LIMIT);
    }

    @Test
    void aResponseThatLeavesBeforeTheSecondLookKeepsItsCall() {
        loop.remove().run();
        doReturn(0L).when(outbox).waitedNanos(anyLong());
        loop.remove().run();

        verify(call, never()).abort(any());
        verify(call, never()).fail(any());
    }

    @Test
    void aWindowUpdateOrBodyMayBeAmongTheUnreadInput() {
        loop.remove().run();
        doReturn(true).when(link).hasUnreadInputSince(now.toNanos());
        doReturn(now.toNanos()).when(inbox).awaitedNanos(anyLong());
        loop.remove().run();

        verify(call, never()).abort(any());
        verify(call, never()).fail(any());
    }

    @Test
    void aFloodOfInputKeepsAnUnreadResponseOnlyUntilTheBodyTimeout() {
        loop.remove().run();
        doReturn(true).when(link).hasUnreadInputSince(now.toNanos());
        doReturn(BODY_TIMEOUT.toNanos() + 1).when(outbox).waitedNanos(anyLong());
        loop.remove().run();

        verify(call).abort(Backlog.LIMIT);
    }
}
