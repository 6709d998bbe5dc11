package io.canvass.example;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the shop while nodes and instances are killed and paused. {@code -Dshop.minutes} and {@code -Dshop.seed} vary the run. */
@Tag("long")
class ShopUnderFaultsIT {
    private static final Duration RECOVERY = Duration.ofMinutes(2);

    private final AtomicLong price = new AtomicLong();

    @Test
    void locksConfigurationAndJobsStayCorrect(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        ScheduledExecutorService operator = Executors.newSingleThreadScheduledExecutor();
        try (Deployment shop = new Deployment(folder);
                CanvassClient client = CanvassClient.builder().nodes(Deployment.urls()).timeout(RECOVERY).build()) {
            shop.startNodes();
            Set<String> orders = ConcurrentHashMap.newKeySet();
            client.watch("orders/", (revision, changes) -> changes.forEach(change -> orders.add(change.key())));
            Future<?> changes = operator.scheduleWithFixedDelay(
                    () -> client.put("config/shop/price", Long.toString(price.incrementAndGet())), 0, 500, TimeUnit.MILLISECONDS);
            for (int i = 0; i < Deployment.SIZE; i++) {
                shop.restartInstance(i);
            }
            injectFaults(shop);
            assertThat(changes).as("the changes of the price").isNotDone();
            operator.shutdown();
            assertThat(operator.awaitTermination(RECOVERY.toSeconds(), TimeUnit.SECONDS)).isTrue();

            noChangeWasMissed(shop);
            holdersNeverOverlapped(shop, "lock");
            holdersNeverOverlapped(shop, "leader");
            eachOrderWasBilledOnce(client, Set.copyOf(orders));
            await().atMost(RECOVERY).untilAsserted(() -> assertThat(client.list("services/shop/")).hasSize(Deployment.SIZE));
        } finally {
            operator.shutdownNow();
        }
    }

    private static void injectFaults(Deployment shop) throws Exception {
        Random random = new Random(Long.getLong("shop.seed", 1));
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("shop.minutes", 10));
        int faults = 0;
        while (end - System.nanoTime() > 0) {
            int victim = random.nextInt(Deployment.SIZE);
            // Covers pauses both shorter and longer than the lock TTL.
            Duration pause = Duration.ofMillis(2000 + random.nextInt(7000));
            switch (faults++ % 7) {
                case 0, 3 -> shop.restartNode(victim);
                case 1, 4 -> shop.pauseInstance(victim, pause);
                case 2, 5 -> shop.pauseNode(victim, pause);
                default -> shop.restartInstance(victim);
            }
            Thread.sleep(random.nextInt(4000));
        }
        System.out.println("Faults: " + faults);
    }

    private void noChangeWasMissed(Deployment shop) {
        for (Path log : shop.currentLogs()) {
            await().atMost(RECOVERY).untilAsserted(() -> assertThat(prices(log)).as("%s", log).endsWith(price.get()));
        }
        for (Path log : shop.allLogs()) {
            long[] seen = prices(log);
            assertThat(seen).as("%s", log).isEqualTo(LongStream.range(seen[0], seen[0] + seen.length).toArray());
        }
        System.out.println("Changes of the configuration: " + price);
    }

    private static long[] prices(Path log) {
        return Sample.read(log, "price").stream().mapToLong(Sample::value).toArray();
    }

    private static void holdersNeverOverlapped(Deployment shop, String kind) {
        long now = System.nanoTime();
        await("a " + kind + " after the faults").atMost(RECOVERY).until(() -> samples(shop, kind).anyMatch(sample -> sample.before() > now));
        Map<Long, List<Sample>> byToken = samples(shop, kind).collect(Collectors.groupingBy(Sample::value, TreeMap::new, Collectors.toList()));
        assertThat(byToken).as("tokens of the %s", kind).hasSizeGreaterThan(1);
        long heldUntil = Long.MIN_VALUE;
        for (List<Sample> held : byToken.values()) {
            Sample first = held.get(0);
            assertThat(held).as("holders of %s token %d", kind, first.value()).extracting(Sample::log).containsOnly(first.log());
            assertThat(first.after()).as("start of %s token %d", kind, first.value()).isGreaterThan(heldUntil);
            heldUntil = Math.max(heldUntil, held.get(held.size() - 1).before());
        }
        System.out.println("Tokens of the " + kind + ": " + byToken.size());
    }

    private static Stream<Sample> samples(Deployment shop, String kind) {
        return shop.allLogs().stream().flatMap(log -> Sample.read(log, kind).stream());
    }

    private static void eachOrderWasBilledOnce(CanvassClient client, Set<String> orders) {
        assertThat(orders).isNotEmpty();
        await().atMost(RECOVERY).untilAsserted(() ->
                assertThat(client.list("invoices/").map(invoice -> invoice.key().replace("invoices/", "orders/"))).containsAll(orders));
        assertThat(client.list("invoices/").filter(invoice -> invoice.version() != 1)).as("invoices written twice").isEmpty();
        assertThat(orders.stream().collect(Collectors.groupingBy(key -> key.substring(0, key.lastIndexOf('/')), Collectors.counting())))
                .allSatisfy((minute, count) -> assertThat(count).isLessThanOrEqualTo(120));
        System.out.println("Orders, each billed once: " + orders.size());
    }
}
