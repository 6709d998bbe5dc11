package io.canvass.kv.api;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Entry;
import io.canvass.client.KeyRange;
import io.canvass.client.PrefixCache;
import io.canvass.client.ReadOption;
import io.canvass.client.RegisteredKey;
import io.canvass.client.Transaction;
import io.canvass.kv.node.replication.Replication.ClusterView;
import io.canvass.raft.transport.SilentProxy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** {@link PrefixCache} and {@link RegisteredKey} against the real API. {@code -Dcanvass.cache.keys} sets the size of the large cache. */
@Timeout(300)
@Tag("full")
class JavaCacheTest extends ApiTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);

    private final SilentProxy cable = new SilentProxy(server.port());
    private final CanvassClient client =
            CanvassClient.builder().nodes("http://127.0.0.1:" + cable.port()).timeout(WAIT).build();
    private final CanvassClient operator = CanvassClient.builder().nodes("http://localhost:" + server.port()).timeout(WAIT).build();

    JavaCacheTest() throws IOException {}

    @AfterEach
    void close() {
        client.close();
        operator.close();
        cable.close();
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10)).atMost(WAIT).until(condition);
    }

    private static Map<String, String> texts(Stream<Entry> entries) {
        return entries.collect(Collectors.toMap(Entry::key, Entry::text, (one, other) -> one, TreeMap::new));
    }

    /** A map that is built only from what a listener is told. */
    private static Map<String, String> mirror(PrefixCache cache) {
        Map<String, String> mirror = new ConcurrentHashMap<>();
        cache.addListener((snapshot, changes) -> changes.forEach(change ->
                change.value().ifPresentOrElse(entry -> mirror.put(change.key(), entry.text()), () -> mirror.remove(change.key()))));
        return mirror;
    }

    /** The new cluster reaches the same revisions and lease IDs as the old one. */
    private void replaceCluster() {
        store.reset();
        store.seeCluster(new ClusterView("kv-1", "kv-2", "http://kv-2:8080", 7, "11111111-2222-3333-4444-555555555555"));
    }

    @Test
    void everySnapshotIsTheStoreAtItsRevision() {
        operator.put("p/first", "1");
        PrefixCache cache = client.cache("p/");
        List<PrefixCache.Snapshot> seen = new CopyOnWriteArrayList<>();
        cache.addListener((snapshot, changes) -> seen.add(snapshot));
        Random random = new Random(1);
        for (int i = 0; i < 40; i++) {
            Transaction change = operator.transaction().put("q", "outside");
            random.ints(0, 8).distinct().limit(3).forEach(key -> {
                var _ = random.nextBoolean() ? change.put("p/" + key, "v" + random.nextInt()) : change.delete("p/" + key);
            });
            change.commit();
        }
        long last = operator.put("p/last", "1").revision();
        until(() -> cache.snapshot().revision() == last);
        assertThat(seen).hasSizeGreaterThan(20).allSatisfy(snapshot -> assertThat(texts(snapshot.entries().values().stream()))
                .isEqualTo(texts(operator.list(KeyRange.prefix("p/"), ReadOption.atRevision(snapshot.revision())))));
    }

    @Test
    void afterAnOutageWithCompactionListenersGetWhatTheyMissed() throws IOException {
        List.of("p/kept", "p/changed", "p/deleted").forEach(key -> operator.put(key, "old"));
        PrefixCache cache = client.cache("p/");
        Map<String, String> mirror = mirror(cache);
        assertThat(cache.isCurrent()).isTrue();
        cable.unplug();
        until(() -> !cache.isCurrent());
        operator.put("p/changed", "new");
        operator.delete("p/deleted");
        operator.admin().compact(operator.put("p/added", "new").revision());
        assertThat(cache.get("p/deleted")).isPresent();
        cable.plug();
        until(() -> mirror.equals(Map.of("p/kept", "old", "p/changed", "new", "p/added", "new")) && cache.isCurrent());
        assertThat(texts(cache.snapshot().entries().values().stream())).isEqualTo(mirror);
        cache.close();
        assertThat(cache.isCurrent()).isFalse();
    }

    @Test
    void aCacheAndAKeyFollowAReplacedCluster() throws IOException {
        List.of("p/color", "p/deleted").forEach(key -> operator.put(key, "old"));
        Map<String, String> mirror = mirror(client.cache("p/"));
        RegisteredKey key = client.register("p/me", "here", HOUR);
        cable.unplug();
        replaceCluster();
        assertThat(operator.get("p/color")).isEmpty();
        List.of("p/color", "q").forEach(name -> operator.put(name, "new"));
        RegisteredKey stranger = operator.register("stranger", "x", HOUR);
        cable.plug();
        until(() -> mirror.equals(Map.of("p/color", "new", "p/me", "here")) && key.isRegistered());
        key.close();
        assertThat(operator.get("p/me")).isEmpty();
        assertThat(operator.get(stranger.key()).orElseThrow().createRevision()).isEqualTo(3);
    }

    @Test
    void aFailingListenerStopsNeitherTheCacheNorOtherListeners() {
        PrefixCache cache = client.cache("p/");
        cache.addListener((snapshot, changes) -> {
            throw new IllegalStateException("Expected by the test");
        });
        Map<String, String> mirror = mirror(cache);
        operator.put(new byte[] {'p', '/', (byte) 0xff}, new byte[0]);
        operator.put("p/a", "1");
        operator.put("p/b", "2");
        until(() -> mirror.equals(Map.of("p/a", "1", "p/b", "2")));
    }

    @Test
    void aLargePrefixIsCached() {
        int keys = Integer.getInteger("canvass.cache.keys", 2000);
        JavaKeysTest.fill(operator, "p/", keys);
        long startNanos = System.nanoTime();
        PrefixCache cache = client.cache("p/");
        System.out.println("Loaded " + keys + " keys in " + Duration.ofNanos(System.nanoTime() - startNanos));
        PrefixCache.Snapshot loaded = cache.snapshot();
        operator.delete("p/1000000");
        until(() -> cache.snapshot().entries().size() == keys - 1);
        assertThat(List.copyOf(loaded.entries().keySet())).hasSize(keys).isSorted();
    }

    private Optional<String> stored() {
        return operator.get("me").map(Entry::text);
    }

    @Test
    void aRegisteredKeyComesBackUntilItIsClosed() {
        RegisteredKey key = client.register("me", "1", HOUR);
        assertThat(stored()).contains("1");
        assertThat(key.update("2") && key.isRegistered()).isTrue();
        assertThat(stored()).contains("2");
        for (Runnable damage : List.<Runnable>of(
                () -> operator.delete("me"),
                () -> operator.put("me", "overwritten"),
                () -> operator.admin().revokeLease(operator.get("me").flatMap(Entry::lease).orElseThrow()))) {
            damage.run();
            until(() -> stored().equals(Optional.of("2")));
        }
        key.close();
        assertThat(stored()).isEmpty();
        assertThat(key.isRegistered()).isFalse();
        assertThat(operator.admin().leases()).isEmpty();
        assertThatThrownBy(() -> key.update("3")).isInstanceOf(CanvassException.class);
    }

    @Test
    void aKeyIsRegisteredAfterAnOutageWithItsNewestValue() throws IOException {
        cable.unplug();
        RegisteredKey key = client.async().register("me", new byte[] {'1'}, Duration.ofSeconds(2));
        cable.plug();
        until(key::isRegistered);
        cable.unplug();
        until(() -> !key.isRegistered());
        operator.admin().leases().forEach(lease -> operator.admin().revokeLease(lease.id()));
        var _ = key.updateAsync(new byte[] {'2'});
        cable.plug();
        until(() -> stored().equals(Optional.of("2")));
    }

    @Test
    void theEarlierOfTwoOwnersWaitsForTheLaterOne() {
        RegisteredKey earlier = client.register("me", "earlier", HOUR);
        RegisteredKey later = operator.register("me", "later", HOUR);
        until(() -> !earlier.isRegistered());
        assertThat(earlier.update("waiting")).isFalse();
        assertThat(operator.get("me").orElseThrow().version()).isEqualTo(2);
        later.close();
        until(() -> stored().equals(Optional.of("waiting")));
        client.close();
        assertThat(stored()).isEmpty();
    }

    @Test
    void aRefusedRegistrationThrowsAndLeavesNothing() {
        assertThatThrownBy(() -> client.register("me", new byte[100_000], HOUR)).hasMessageContaining("kv.value.max-size");
        until(() -> operator.admin().leases().isEmpty());
        assertThatThrownBy(() -> client.register("me", "1", Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
    }
}
