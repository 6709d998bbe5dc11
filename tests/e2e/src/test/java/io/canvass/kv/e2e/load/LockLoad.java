package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.Pace;
import io.canvass.kv.e2e.harness.Threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Workers that compete for locks with fencing tokens, and clients that renew leases and let them expire. */
public final class LockLoad implements AutoCloseable {
    private static final int LOCKS = 2;
    private static final int WORKERS = 3;
    private static final Duration TTL = Duration.ofSeconds(2);
    private static final Duration PROGRESS_LIMIT = Duration.ofMinutes(2);

    private final List<FencedResource> resources = new ArrayList<>();
    private final List<LockWorker> workers = new ArrayList<>();
    private final List<LeaseHolder> holders = new ArrayList<>();
    private final Threads threads = new Threads();
    private final Pace pace;

    /** Starts the clients. */
    public LockLoad(List<String> urls, Access access, Pace pace) {
        this.pace = pace;
        for (int lock = 0; lock < LOCKS; lock++) {
            FencedResource resource = new FencedResource();
            resources.add(resource);
            for (int worker = 0; worker < WORKERS; worker++) {
                LockWorker started = new LockWorker(
                        "worker-" + lock + "-" + worker, "/v1/locks/resource/" + lock, urls, access, resource, TTL, pace);
                workers.add(started);
                threads.start("lock-worker", started);
            }
        }
        for (int i = 0; i < 2; i++) {
            LeaseHolder holder = new LeaseHolder(urls, access, TTL, pace);
            holders.add(holder);
            threads.start("lease-holder", holder);
        }
    }

    /** Waits until each resource has accepted this many more writes. */
    public void awaitWrites(int count) {
        awaitWrites(count, () -> {});
    }

    /** Also counts the writes that the resources accept while {@code first} runs. */
    void awaitWrites(int count, Runnable first) {
        List<Long> before = resources.stream().map(FencedResource::accepted).toList();
        first.run();
        await("writes under each lock").atMost(PROGRESS_LIMIT).until(() -> {
            for (int i = 0; i < LOCKS; i++) {
                if (resources.get(i).accepted() < before.get(i) + count) {
                    return false;
                }
            }
            return true;
        });
    }

    /** Waits until each holder has seen a lease expire, so that the test can measure how late leases expire. */
    private void awaitSeenEnd() {
        await("leases that ended").atMost(PROGRESS_LIMIT).until(
                () -> holders.stream().allMatch(holder -> !holder.lateMillis().isEmpty()));
    }

    /** Stops the clients. Fails if two workers held a lock at once, or if a lease ended early. */
    public void verify() {
        awaitSeenEnd();
        close();
        threads.assertEndedNormally();
        report();
        assertThat(resources).allSatisfy(resource -> assertThat(resource.violations()).isEmpty());
        assertThat(holders).allSatisfy(holder -> assertThat(holder.violations()).isEmpty());
    }

    @Override
    public void close() {
        workers.forEach(LockWorker::stop);
        holders.forEach(LeaseHolder::stop);
        pace.hurry(threads::join);
    }

    private void report() {
        List<Long> late = new ArrayList<>(holders.stream().flatMap(holder -> holder.lateMillis().stream()).toList());
        Collections.sort(late);
        System.out.println("Locks taken: " + workers.stream().mapToLong(LockWorker::taken).sum()
                + "; writes accepted: " + resources.stream().mapToLong(FencedResource::accepted).sum()
                + ", refused by their token: " + resources.stream().mapToLong(FencedResource::refused).sum());
        System.out.println("Expired leases: " + late.size() + "; delay seen by a polling client (ms): median "
                + late.get(late.size() / 2) + ", maximum " + late.getLast() + ", minimum " + late.getFirst());
    }
}
