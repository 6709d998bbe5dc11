package io.canvass.kv.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.store.model.DamagedStateException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class ScrubTest {
    /** Enough for several partitions of a filter. */
    private static final int KEYS = 8000;
    private static final int STEP_BYTES = 997;

    @Test
    void aFlippedBitIsFoundInEveryPartOfAFile(@TempDir Path folder) throws IOException {
        try (KvStore store = KvStore.open(folder.resolve("store"))) {
            TestLog.applyAll(store, IntStream.range(0, KEYS).mapToObj(key -> TestLog.put("key/" + key, "v")).toList());
            store.checkpoint(folder.resolve("copy"));
        }
        Scrub.verifyAll(folder.resolve("copy"));
        List<Path> tables;
        try (Stream<Path> files = Files.list(folder.resolve("copy"))) {
            tables = files.filter(file -> file.toString().endsWith(".sst")).toList();
        }

        List<String> missed = new ArrayList<>();
        for (Path table : tables) {
            byte[] bytes = Files.readAllBytes(table);
            for (int at = 0; at < bytes.length; at += STEP_BYTES) {
                bytes[at] ^= 1;
                if (passes(Files.write(folder.resolve("damaged.sst"), bytes))) {
                    missed.add(table.getFileName() + " at " + at + " of " + bytes.length);
                }
                bytes[at] ^= 1;
            }
        }
        assertThat(tables).isNotEmpty();
        assertThat(missed).isEmpty();
    }

    private static boolean passes(Path table) {
        try {
            Scrub.verifyAll(table);
            return true;
        } catch (DamagedStateException _) {
            return false;
        }
    }
}
