package io.canvass.spring.lock;

import java.time.Instant;
import java.util.Optional;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.client.PreconditionFailedException;
import io.canvass.client.WriteOption;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * Stores ShedLock locks in Canvass. Each lock is a key whose value is its expiry time. Expiry uses the applications' clocks,
 * as ShedLock specifies. Thread-safe.
 */
public final class CanvassLockProvider implements ExtensibleLockProvider {
    private final CanvassClient client;
    private final LockProperties properties;
    private final boolean holdWhileRunning;

    /** @param holdWhileRunning whether a job also holds a renewed lock, which excludes others even after {@code lockAtMostFor} */
    public CanvassLockProvider(CanvassClient client, LockProperties properties, boolean holdWhileRunning) {
        this.client = client;
        this.properties = properties;
        this.holdWhileRunning = holdWhileRunning;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration job) {
        if (!holdWhileRunning) {
            return take(job, () -> {});
        }
        return client.lock(key(job)).ttl(properties.ttl()).tryAcquire().flatMap(held -> {
            Optional<SimpleLock> taken = Optional.empty();
            try {
                taken = take(job, held::close);
                return taken;
            } finally {
                if (taken.isEmpty()) {
                    Releases.release(key(job), held::close);
                }
            }
        });
    }

    private String key(LockConfiguration job) {
        return properties.prefix() + "shedlock/" + job.getName();
    }

    private Optional<SimpleLock> take(LockConfiguration job, Runnable afterUnlock) {
        Optional<Entry> current = client.get(key(job));
        if (current.isPresent() && Instant.parse(current.get().text()).isAfter(ClockProvider.now())) {
            return Optional.empty();
        }
        return write(job, job.getLockAtMostUntil(), current.map(Entry::revision).orElse(0L))
                .map(revision -> new JobLock(job, revision, afterUnlock));
    }

    /** Writes the lock's expiry time. Returns the new revision, or empty if another instance has written the key. */
    private Optional<Long> write(LockConfiguration job, Instant until, long revision) {
        try {
            return Optional.of(client.put(key(job), until.toString(), WriteOption.ifRevision(revision)).revision());
        } catch (PreconditionFailedException e) {
            return Optional.empty();
        }
    }

    private final class JobLock extends AbstractSimpleLock {
        private final long revision;
        private final Runnable afterUnlock;

        JobLock(LockConfiguration job, long revision, Runnable afterUnlock) {
            super(job);
            this.revision = revision;
            this.afterUnlock = afterUnlock;
        }

        @Override
        protected void doUnlock() {
            Releases.release(key(lockConfiguration), () -> write(lockConfiguration, lockConfiguration.getUnlockTime(), revision));
            Releases.release(key(lockConfiguration), afterUnlock);
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration job) {
            Optional<Long> extended = lockConfiguration.getLockAtMostUntil().isAfter(ClockProvider.now())
                    ? write(job, job.getLockAtMostUntil(), revision)
                    : Optional.empty();
            if (extended.isEmpty()) {
                // ShedLock does not unlock after a refused extension.
                Releases.release(key(job), afterUnlock);
            }
            return extended.map(next -> new JobLock(job, next, afterUnlock));
        }
    }
}
