package io.canvass.spring;

import java.time.Duration;
import java.time.Instant;
import java.util.UUID;

import io.canvass.client.CanvassClient;
import io.canvass.spring.lock.CanvassLockProvider;
import io.canvass.spring.lock.LockProperties;
import io.canvass.test.CanvassServer;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.Tag;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs ShedLock's standard tests for lock providers. They sleep and depend on the machine's speed, so the everyday build leaves
 * them out.
 */
@Tag("promise")
class ShedLockContractIT extends AbstractExtensibleLockProviderIntegrationTest {
    private final CanvassClient client = CanvassServer.shared().client();
    private final String prefix = UUID.randomUUID() + "/";

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return new CanvassLockProvider(client, new LockProperties(prefix, Duration.ofSeconds(10)), false);
    }

    private Instant lockedUntil(String name) {
        return Instant.parse(client.get(prefix + "shedlock/" + name).orElseThrow().text());
    }

    @Override
    protected void assertUnlocked(String name) {
        assertThat(lockedUntil(name)).isBeforeOrEqualTo(Instant.now());
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(lockedUntil(name)).isAfter(Instant.now());
    }
}
