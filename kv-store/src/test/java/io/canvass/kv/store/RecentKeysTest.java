package io.canvass.kv.store;

import java.time.Duration;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class RecentKeysTest {
    private static final Bytes KEY = Bytes.ofUtf8("key");

    private final RecentKeys cache = new RecentKeys(64 << 10);

    @Test
    @SuppressWarnings("UndefinedEquals") // The map is only iterated.
    void aBatchThatFailsHalfwayLeavesNoOldValue() {
        write(KEY, new byte[] {1}, 1);
        Map<byte[], ApplyBatch.PendingKey> failing = new AbstractMap<>() {
            @Override
            public Set<Map.Entry<byte[], ApplyBatch.PendingKey>> entrySet() {
                throw new OutOfMemoryError("injected");
            }
        };
        assertThatThrownBy(() -> cache.applied(failing, 2)).isInstanceOf(OutOfMemoryError.class);
        assertThat(cache.get(KEY, 2)).isEmpty();
        assertThat(cache.state(KEY.array())).isNull();
    }

    @Test
    @SuppressWarnings("UndefinedEquals") // The map is only iterated.
    void aRequestThreadDoesNotWaitWhileABatchIsRecorded() {
        KvReader.Lookup lookup = new KvReader.Lookup(1, Optional.of(write(KEY, new byte[] {1}, 1)));
        CompletableFuture<Optional<KvReader.Lookup>> found = new CompletableFuture<>();
        cache.applied(
                new AbstractMap<>() {
                    @Override
                    public Set<Map.Entry<byte[], ApplyBatch.PendingKey>> entrySet() {
                        Thread.startVirtualThread(() -> {
                            cache.read(KEY, lookup);
                            found.complete(cache.get(KEY, 1));
                        });
                        assertThat(found).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(Optional.empty());
                        return Set.of();
                    }
                },
                2);
        assertThat(found).isDone();
        assertThat(cache.get(KEY, 1)).contains(lookup);
    }

    @Test
    void neverReturnsAnOldValueWhileItGrowsWrapsAndEvicts() {
        Random random = new Random(1);
        Map<Bytes, StoredValue> model = new HashMap<>();
        int hits = 0;
        for (long revision = 1; revision <= 100_000; revision++) {
            Bytes written = randomKey(random);
            if (random.nextInt(5) == 0) {
                model.remove(written);
                cache.applied(Map.of(written.array(), new ApplyBatch.PendingKey(KeyState.ABSENT, ByteString.EMPTY, 1, revision, null)), revision);
            } else {
                byte[] value = new byte[random.nextInt(random.nextInt(50) == 0 ? 2 * RecentKeys.MAX_VALUE_BYTES : 20)];
                random.nextBytes(value);
                model.put(written, write(written, value, revision));
            }
            Bytes key = randomKey(random);
            KvReader.Lookup expected = new KvReader.Lookup(revision, Optional.ofNullable(model.get(key)));
            KeyState state = cache.state(key.array());
            if (state != null) {
                assertThat(state.modRevision()).isEqualTo(expected.value().map(StoredValue::modRevision).orElse(0L));
                assertThat(cache.valueBytes(key)).contains(expected.value().map(stored -> stored.value().size()).orElse(0));
            }
            Optional<KvReader.Lookup> found = cache.get(key, revision);
            if (found.isPresent()) {
                assertThat(found).contains(expected);
                hits++;
            } else {
                cache.read(key, expected);
            }
        }
        assertThat(hits).as("both hits and misses are common").isBetween(20_000, 80_000);
    }

    @Test
    void largeValuesThatNobodyReadsEvictNoState() {
        write(KEY, new byte[2000], 1);
        for (int revision = 2; revision <= 60; revision++) {
            write(Bytes.ofUtf8("k" + revision), new byte[2000], revision);
        }
        assertThat(cache.state(KEY.array())).isEqualTo(new KeyState(1, 1, 2, 3));
        assertThat(cache.valueBytes(KEY)).contains(2000);
    }

    @Test
    void aLargeValueThatWasReadStaysCachedWhenItChanges() {
        StoredValue first = write(KEY, new byte[2000], 1);
        assertThat(cache.get(KEY, 1)).isEmpty();
        cache.read(KEY, new KvReader.Lookup(1, Optional.of(first)));
        StoredValue second = write(KEY, new byte[3000], 2);
        assertThat(cache.get(KEY, 2).orElseThrow().value()).contains(second);
    }

    @Test
    void ignoresAReaderThatAWriteHasOvertaken() {
        StoredValue old = write(KEY, new byte[] {1}, 1);
        StoredValue current = write(KEY, new byte[] {2}, 2);
        cache.read(KEY, new KvReader.Lookup(1, Optional.of(old)));
        assertThat(cache.get(KEY, 2).orElseThrow().value()).contains(current);
    }

    @Test
    void answersNeitherForAnEarlierRevisionNorForOneItHasNotSeen() {
        write(KEY, new byte[] {1}, 5);
        assertThat(cache.get(KEY, 4)).isEmpty();
        assertThat(cache.get(KEY, 5)).isPresent();
        assertThat(cache.get(KEY, 6)).isEmpty();
    }

    private static Bytes randomKey(Random random) {
        return Bytes.ofUtf8("k" + random.nextInt(1500));
    }

    private StoredValue write(Bytes key, byte[] value, long revision) {
        cache.applied(Map.of(key.array(), new ApplyBatch.PendingKey(new KeyState(1, revision, 2, 3), ByteString.copyFrom(value), value.length, revision, null)), revision);
        return new StoredValue(key, Bytes.wrap(value), 1, revision, 2, 3);
    }
}
