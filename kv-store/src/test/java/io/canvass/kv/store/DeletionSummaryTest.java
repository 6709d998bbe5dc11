package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class DeletionSummaryTest {
    private static final long MAX_BYTES = 60_000;

    private final Map<Bytes, Long> deleted = new HashMap<>();

    @TempDir
    Path directory;

    /** A crash or a read can follow any write. */
    @Test
    void theRowsStayWithinTheirLimitAndNoWriteHidesADeletion() throws Exception {
        Random random = new Random(1);
        // More than the limit can keep apart.
        List<KeySpan> watched = IntStream.range(0, 1 << 15)
                .mapToObj(i -> KeySpan.prefix(Bytes.ofUtf8(Integer.toString(i, 3).replace('0', '\0'))))
                .toList();
        try (KvStore store = KvStore.open(directory.resolve("state"))) {
            Database database = store.read((open, _) -> open);
            DeletionSummary keys = new DeletionSummary(database, writes -> {
                database.write(writes);
                check(database);
            }, MAX_BYTES, watched);
            for (long revision = 2; revision < 14; revision++) {
                Map<Bytes, Long> more = new HashMap<>();
                for (int i = 0; i < 300; i++) {
                    String digits = Integer.toString(random.nextInt(1 << random.nextInt(1, 20)), 3).replace('0', '\0');
                    more.put(Bytes.ofUtf8((i % 10 == 0 ? "k".repeat(250) : "") + digits), revision);
                }
                more.forEach((key, at) -> keys.add(key.array(), at));
                keys.write();
                deleted.putAll(more);
                assertThat(bytes(database)).isLessThanOrEqualTo(MAX_BYTES);
            }
            check(database);
        }
    }

    private void check(Database database) {
        deleted.forEach((key, revision) ->
                assertThat(DeletionSummary.onlyAt(database, database.latest(), KeySpan.only(key), revision - 1)).isEmpty());
    }

    private static long bytes(Database database) {
        long bytes = 0;
        try (Cursor rows = database.cursor(database.meta(), database.latest(), KeySpan.prefix(Bytes.ofUtf8("deleted/")))) {
            for (rows.first(); rows.isValid(); rows.next()) {
                bytes += rows.key().length + rows.value().length;
            }
        }
        return bytes;
    }
}
