package io.canvass.spring.lock;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletionException;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Entry;
import io.canvass.client.HeldLock;
import io.canvass.client.PreconditionFailedException;
import io.canvass.client.WriteOption;
import io.canvass.spring.internal.TrialStart;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Stores ShedLock locks in Canvass. Each lock is a key whose value is its expiry time. Expiry uses the applications' clocks,
 * as ShedLock specifies. Thread-safe.
 */
public final class CanvassLockProvider implements ExtensibleLockProvider {
    private static final Log LOG = LogFactory.getLog(CanvassLockProvider.class);

    private final CanvassClient client;
    private final LockProperties properties;
    private final boolean holdWhileRunning;
    /** The number of locks that each thread has taken and not unlocked. */
    private final Map<Thread, Integer> running = Collections.synchronizedMap(new WeakHashMap<>());

    /** @param holdWhileRunning whether a job also holds a renewed lock, which excludes others even after {@code lockAtMostFor} */
    public CanvassLockProvider(CanvassClient client, LockProperties properties, boolean holdWhileRunning) {
        this.client = client;
        this.properties = properties;
        this.holdWhileRunning = holdWhileRunning;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration job) {
        if (TrialStart.current().isPresent()) {
            return Optional.empty();
        }
        Thread thread = Thread.currentThread();
        Runnable ended = () -> running.compute(thread, (key, count) -> count == null || count == 1 ? null : count - 1);
        running.merge(thread, 1, Integer::sum);
        Runnable afterUnlock = ended;
        Optional<SimpleLock> taken = Optional.empty();
        try {
            if (holdWhileRunning) {
                Optional<HeldLock> held = client.lock(key(job)).ttl(properties.ttl()).tryAcquire();
                if (held.isEmpty()) {
                    return taken;
                }
                afterUnlock = () -> {
                    Releases.release(key(job), held.get()::close);
                    ended.run();
                };
            }
            taken = take(job, afterUnlock);
            return taken;
        } finally {
            if (taken.isEmpty()) {
                afterUnlock.run();
            }
        }
    }

    /** Waits for the running jobs, which need the client to unlock. */
    void finish(Shutdown shutdown) {
        if (!shutdown.awaitEnd(running, thread -> true)) {
            LOG.warn("The application is stopping, but a ShedLock job is still running. Its lock will expire after lockAtMostFor.");
        }
    }

    private String key(LockConfiguration job) {
        return properties.name("shedlock/", job.getName());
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
        byte[] value = until.toString().getBytes(StandardCharsets.UTF_8);
        try {
            // If an interrupt ended the call, the key could stay locked for lockAtMostFor without a job.
            return Optional.of(client.async().put(key(job), value, WriteOption.ifRevision(revision)).join().revision());
        } catch (CompletionException e) {
            if (e.getCause() instanceof PreconditionFailedException) {
                return Optional.empty();
            }
            throw e.getCause() instanceof CanvassException reason ? reason : e;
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
            afterUnlock.run();
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration job) {
            Optional<Long> extended = lockConfiguration.getLockAtMostUntil().isAfter(ClockProvider.now())
                    ? write(job, job.getLockAtMostUntil(), revision)
                    : Optional.empty();
            if (extended.isEmpty()) {
                // ShedLock does not unlock after a refused extension.
                afterUnlock.run();
            }
            return extended.map(next -> new JobLock(job, next, afterUnlock));
        }
    }
}
