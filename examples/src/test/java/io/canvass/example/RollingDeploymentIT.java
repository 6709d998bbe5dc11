package io.canvass.example;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassLock;
import io.canvass.client.Entry;
import io.canvass.client.LockState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Restarts the three instances gracefully, one after the other. {@code -Dshop.rounds} sets how often each is restarted. */
@Tag("long")
class RollingDeploymentIT {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final String SERVICE = "services/shop/";

    private final HttpClient http = HttpClient.newHttpClient();
    private final AtomicLong answers = new AtomicLong();

    @Test
    void jobsNeverOverlapAndTheRegistryFollows(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        ScheduledExecutorService caller = Executors.newSingleThreadScheduledExecutor();
        try (Deployment shop = new Deployment(folder);
                CanvassClient client = CanvassClient.builder().nodes(Deployment.urls()).timeout(WAIT).build()) {
            shop.startNodes();
            client.put("config/shop/price", "25");
            for (int i = 0; i < Deployment.SIZE; i++) {
                shop.startInstance(i, "--canvass.lock.ttl=1m");
            }
            awaitAllUp(client);
            Future<?> calls = caller.scheduleWithFixedDelay(() -> callEachInstance(client), 0, 200, TimeUnit.MILLISECONDS);
            int restarts = Integer.getInteger("shop.rounds", 20) * Deployment.SIZE;
            for (int i = 0; i < restarts && !calls.isDone(); i++) {
                Path log = shop.stopInstance(i % Deployment.SIZE);
                assertThat(client.list(SERVICE)).as("the registry after restart %d", i).hasSize(Deployment.SIZE - 1);
                holdsNothing(log, "job", client.lock("billing"));
                holdsNothing(log, "leader", client.election("reporter"));
                // With this TTL, a lock that was not released stays visible.
                shop.startInstance(i % Deployment.SIZE, "--canvass.lock.ttl=1m");
                awaitAllUp(client);
                System.out.println("Restarts: " + (i + 1));
            }
            if (calls.isDone()) {
                calls.get();
            }
            calls.cancel(false);
            for (int i = 0; i < Deployment.SIZE; i++) {
                shop.stopInstance(i);
            }
            assertThat(client.admin().leases()).as("leases of locks and registrations").allMatch(lease ->
                    client.admin().leaseKeys(lease.id()).stream().anyMatch(key -> key.startsWith("rate/")));
            assertThat(answers).hasValueGreaterThan(restarts);
            jobsNeverOverlapped(shop, restarts);
        } finally {
            caller.shutdownNow();
        }
    }

    private static Stream<Entry> up(CanvassClient client) {
        return client.list(SERVICE).filter(entry -> entry.text().contains("status=UP"));
    }

    private static void awaitAllUp(CanvassClient client) {
        await().atMost(WAIT).until(() -> up(client).count() == Deployment.SIZE);
    }

    /** An instance must answer for as long as it is registered. */
    private void callEachInstance(CanvassClient client) {
        for (Entry instance : up(client).toList()) {
            URI price = URI.create("http://" + instance.key().substring(SERVICE.length()) + "/price");
            try {
                assertThat(http.send(HttpRequest.newBuilder(price).build(), HttpResponse.BodyHandlers.ofString()).body()).isEqualTo("25");
                answers.incrementAndGet();
            } catch (IOException e) {
                assertThat(client.get(instance.key())).as("the registration of %s, which failed with %s", price, e).isEmpty();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static void holdsNothing(Path log, String kind, CanvassLock lock) {
        Set<Long> tokens = Sample.read(log, kind).stream().map(Sample::value).collect(Collectors.toSet());
        assertThat(lock.state().map(LockState::holder).filter(holder -> tokens.contains(holder.token()))).as("%s after %s ended", lock, log).isEmpty();
    }

    private static void jobsNeverOverlapped(Deployment shop, int restarts) {
        Map<Long, List<Sample>> jobs = shop.allLogs().stream()
                .flatMap(log -> Sample.read(log, "job").stream())
                .collect(Collectors.groupingBy(Sample::value, TreeMap::new, Collectors.toList()));
        assertThat(jobs).hasSizeGreaterThan(restarts);
        long busyUntil = Long.MIN_VALUE;
        for (List<Sample> job : jobs.values()) {
            assertThat(job).as("the start and end of a job").hasSize(2);
            assertThat(job.get(0).before()).as("start of %s", job).isGreaterThan(busyUntil);
            busyUntil = job.get(1).after();
        }
        for (Path log : shop.allLogs()) {
            assertThat(Sample.read(log, "lost")).as("jobs that outlived their lock").isEmpty();
        }
        System.out.println("Jobs: " + jobs.size());
    }
}
