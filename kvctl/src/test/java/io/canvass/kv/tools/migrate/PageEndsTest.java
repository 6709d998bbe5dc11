package io.canvass.kv.tools.migrate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.RangeResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class PageEndsTest {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private List<ByteString> keys = List.of();
    private long counted;
    private int requests;

    /** Answers as etcd does, and notes its work. */
    private RangeResponse read(ByteString after, Optional<ByteString> end, int limit) {
        int from = position(after.concat(ByteString.copyFrom(new byte[1])));
        int count = end.map(this::position).orElse(keys.size()) - from;
        counted += count;
        requests++;
        RangeResponse.Builder page = RangeResponse.newBuilder().setMore(count > limit);
        keys.subList(from, from + Math.min(count, limit))
                .forEach(key -> page.addKvs(KeyValue.newBuilder().setKey(key)));
        return page.build();
    }

    private int position(ByteString key) {
        int found = Collections.binarySearch(keys, key, ORDER);
        return found < 0 ? -found - 1 : found;
    }

    private void assertListed(Stream<ByteString> stored, int limit) {
        keys = stored.distinct().sorted(ORDER).toList();
        PageEnds ends = new PageEnds();
        List<ByteString> listed = new ArrayList<>();
        RangeResponse page;
        do {
            ByteString after = listed.isEmpty() ? ByteString.EMPTY : listed.getLast();
            page = ends.page(after, end -> read(after, end, limit));
            page.getKvsList().forEach(key -> listed.add(key.getKey()));
        } while (page.getMore());
        assertThat(listed).isEqualTo(keys);
    }

    @Test
    void everyKeyIsListedOnceWhateverItsBytes() {
        byte[] bytes = {0, 1, 'a', (byte) 0xfe, (byte) 0xff};
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            assertListed(Stream.generate(() -> {
                byte[] key = new byte[1 + random.nextInt(8)];
                IntStream.range(0, key.length).forEach(at -> key[at] = bytes[random.nextInt(bytes.length)]);
                return ByteString.copyFrom(key);
            }).limit(round), 1 + random.nextInt(10));
        }
    }

    /** Without ends, etcd would count each key 250 times, in 500 requests. */
    @ParameterizedTest
    @ValueSource(strings = {"numbers", "hashes", "folders"})
    void etcdCountsEachKeyOnlyAFewTimesAndGetsFewMoreRequests(String kind) {
        Random random = new Random(1);
        assertListed(IntStream.range(0, 50_000).mapToObj(i -> ByteString.copyFromUtf8(switch (kind) {
            case "numbers" -> "k/" + (1_000_000_000 + i);
            case "hashes" -> "sessions/" + Long.toHexString(random.nextLong());
            default -> "/registry/kind-" + i % 7 + "/namespace-" + i % 300 + "/name-" + random.nextInt();
        })), 100);
        assertThat(counted / keys.size()).isLessThan(30);
        assertThat(requests).isLessThan(1200);
    }
}
