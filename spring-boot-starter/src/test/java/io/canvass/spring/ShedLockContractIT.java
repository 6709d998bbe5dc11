package io.canvass.spring;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;

import io.canvass.client.CanvassClient;
import io.canvass.spring.lock.CanvassLockProvider;
import io.canvass.spring.lock.LockProperties;
import io.canvass.test.CanvassServer;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs ShedLock's standard tests for lock providers. Its clock stands still between sleeps, so no lock expires early on a slow machine. */
@Timeout(300)
@Tag("full")
class ShedLockContractIT extends AbstractExtensibleLockProviderIntegrationTest {
    private final CanvassClient client = CanvassServer.shared().client();
    private final String prefix = UUID.randomUUID() + "/";
    private Runnable afterRefusal = () -> {};

    @BeforeEach
    void stopClock() {
        sleepFor(Duration.ZERO);
    }

    @AfterEach
    void releaseClock() {
        ClockProvider.setClock(Clock.systemUTC());
    }

    @Override
    protected void sleepFor(Duration duration) {
        ClockProvider.setClock(Clock.fixed(ClockProvider.now().plus(duration), ZoneOffset.UTC));
    }

    /** Its locks last for a few milliseconds after the unlock, and it tries until it gets them. */
    @Test
    @Override
    @SuppressWarnings("JUnitMethodInvoked") // The override replaces the inherited test.
    public void fuzzTestShouldPass() throws ExecutionException, InterruptedException {
        releaseClock();
        super.fuzzTestShouldPass();
    }

    /** This test does not call {@link #sleepFor}, and only needs enough time to pass. */
    @Override
    protected void doTestTimeout(Duration lockAtMostFor) throws InterruptedException {
        releaseClock();
        super.doTestTimeout(lockAtMostFor);
    }

    /** This test does not call {@link #sleepFor} either. It sleeps after its only refusal. */
    @Override
    protected void doTestShouldLockAtLeastFor(int sleepForMs) throws InterruptedException {
        afterRefusal = () -> sleepFor(LOCK_AT_LEAST_FOR.plusMillis(sleepForMs));
        super.doTestShouldLockAtLeastFor(sleepForMs);
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        CanvassLockProvider provider = new CanvassLockProvider(client, new LockProperties(prefix, Duration.ofSeconds(10)), false);
        return job -> {
            Optional<SimpleLock> lock = provider.lock(job);
            if (lock.isEmpty()) {
                afterRefusal.run();
            }
            return lock;
        };
    }

    private Instant lockedUntil(String name) {
        return Instant.parse(client.get(prefix + "shedlock/" + name).orElseThrow().text());
    }

    @Override
    protected void assertUnlocked(String name) {
        assertThat(lockedUntil(name)).isBeforeOrEqualTo(ClockProvider.now());
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(lockedUntil(name)).isAfter(ClockProvider.now());
    }
}
