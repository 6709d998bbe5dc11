package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.MigratedKey;

/** A model of the store that a migration copies. A random revision may repeat a key, or have no events. */
final class MigrationSource {
    static final List<ByteString> KEYS = List.of(
            key(0), key(0x61), key(0x61, 0), key(0x61, 0, 0xff), key(0x61, 0x62), key(0x62), key(0xff), key(0xff, 0xff));
    static final List<Long> LEASES = List.of(3L, 9L, Long.MAX_VALUE, Long.MIN_VALUE, -1L);

    private final Random random;
    private final List<MigratedKey> events = new ArrayList<>();
    private long revision = 1;

    MigrationSource(Random random) {
        this.random = random;
    }

    private static ByteString key(int... bytes) {
        return TestLog.string(TestLog.bytes(bytes));
    }

    long revision() {
        return revision;
    }

    void write(int revisions) {
        for (int i = 0; i < revisions; i++) {
            revision++;
            for (int left = random.nextInt(6); left > 0; left--) {
                events.add(event(KEYS.get(random.nextInt(KEYS.size()))));
            }
        }
    }

    private MigratedKey event(ByteString key) {
        MigratedKey.Builder event = MigratedKey.newBuilder().setKey(key).setModRevision(revision);
        MigratedKey before = at(revision).get(key);
        if (before != null && random.nextInt(3) == 0) {
            return event.build();
        }
        return event.setValue(ByteString.copyFromUtf8("v" + events.size()))
                .setCreateRevision(before == null ? revision : before.getCreateRevision())
                .setVersion(before == null ? 1 : before.getVersion() + 1)
                .setLease(random.nextBoolean() ? 0 : LEASES.get(random.nextInt(LEASES.size())))
                .build();
    }

    NavigableMap<ByteString, MigratedKey> at(long wanted) {
        NavigableMap<ByteString, MigratedKey> keys = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
        events.stream()
                .filter(event -> event.getModRevision() <= wanted)
                .forEach(event -> keys.compute(event.getKey(), (_, _) -> event.getVersion() == 0 ? null : event));
        return keys;
    }

    List<MigratedKey> eventsAfter(long seen) {
        return events.stream().filter(event -> event.getModRevision() > seen).toList();
    }
}
