package io.canvass.raft.runtime;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoHandler;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PassSchedulerTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final Event EVENT = new Event.Flushed(1);

    private final Inbox inbox = new Inbox();
    private final AtomicInteger socketTurns = new AtomicInteger();
    private final AtomicInteger passes = new AtomicInteger();
    private final EventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(1, executor -> counted(NioIoHandler.newFactory().newHandler(executor)));

    @AfterEach
    void close() {
        var _ = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    @SuppressWarnings("ThreadPriorityCheck") // Yielding only saves time on a busy machine.
    void noEventWaitsForATimer() {
        int events = 20_000;
        AtomicInteger taken = new AtomicInteger();
        CompletableFuture<Void> ended = run(() -> {
            while (inbox.poll() != null) {
                taken.incrementAndGet();
            }
            return taken.get() == events ? PassScheduler.ENDED : HOUR_NANOS;
        });
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        for (int i = 0; i < events; i++) {
            inbox.offer(EVENT);
            // Every tenth event meets the end of a pass, where a signal is easiest to lose.
            while (i % 10 == 0 && taken.get() <= i) {
                assertThat(deadline - System.nanoTime()).as("time left for event %d", i).isPositive();
                Thread.yield();
            }
        }
        assertThat(ended).succeedsWithin(PATIENCE);
    }

    @Test
    void anEarlierDeadlineReplacesTheTimer() {
        CompletableFuture<Void> ended = run(() -> switch (passes.incrementAndGet()) {
            case 1 -> {
                var _ = loops.schedule(() -> inbox.offer(EVENT), 10, TimeUnit.MILLISECONDS);
                yield HOUR_NANOS;
            }
            case 2 -> {
                assertThat(inbox.poll()).isSameAs(EVENT);
                yield TimeUnit.MILLISECONDS.toNanos(10);
            }
            default -> PassScheduler.ENDED;
        });
        assertThat(ended).succeedsWithin(PATIENCE);
        assertThat(passes).as("a pass that throws ends the loop too").hasValue(3);
    }

    @Test
    void theSocketsAreServedBetweenPassesEvenIfTheInboxIsNeverEmpty() {
        inbox.offer(EVENT);
        assertThat(run(() -> passes.incrementAndGet() <= 100 ? HOUR_NANOS : PassScheduler.ENDED)).succeedsWithin(PATIENCE);
        assertThat(socketTurns).hasValueGreaterThanOrEqualTo(100);
    }

    @Test
    void runReturnsWhenTheTransportCloses() {
        CompletableFuture<Void> ended = run(() -> {
            var _ = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            return HOUR_NANOS;
        });
        assertThat(ended).succeedsWithin(PATIENCE);
        assertThat(loops.next().isTerminated()).isTrue();
    }

    @Test
    void aPassThatThrowsIsTheLast() {
        assertThat(run(() -> {
            throw new IllegalStateException("injected");
        })).succeedsWithin(PATIENCE);
    }

    private CompletableFuture<Void> run(LongSupplier pass) {
        return CompletableFuture.runAsync(
                new PassScheduler(loops.next(), inbox, Host.SYSTEM, pass)::run, task -> Thread.ofPlatform().daemon(true).start(task));
    }

    private IoHandler counted(IoHandler handler) {
        return (IoHandler) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {IoHandler.class}, (_, method, arguments) -> {
            if (method.getName().equals("run")) {
                socketTurns.incrementAndGet();
            }
            return method.invoke(handler, arguments);
        });
    }
}
