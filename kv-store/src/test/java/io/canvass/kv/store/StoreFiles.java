package io.canvass.kv.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.store.model.KeySpan;
import org.rocksdb.ColumnFamilyHandle;

import static org.awaitility.Awaitility.await;

/** Inspects a store's files, and copies them as a crash would leave them. */
final class StoreFiles {
    private StoreFiles() {}

    /** Waits until compacted history is removed from disk. Only then can the rows of two stores be compared. */
    static void awaitReclaimed(KvStore store) {
        await("compacted history is removed")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> store.reclaimedRevision() == store.state().compactRevision());
    }

    /** Every row of every column family of a closed store. */
    static List<String> rows(Path directory) {
        Path active = new StateDirectories(directory, StateDirectories.Trace.NONE).active().orElseThrow();
        List<String> rows = new ArrayList<>();
        try (RocksDbOptions rocksOptions = new RocksDbOptions(TestLog.SMALL);
                Database database = Database.open(active, rocksOptions)) {
            List<ColumnFamilyHandle> families =
                    List.of(
                    database.meta(), database.index(), database.versions(), database.changes(), database.system());
            for (int i = 0; i < families.size(); i++) {
                try (Cursor iterator = database.cursor(families.get(i), database.latest(), KeySpan.ALL)) {
                    for (iterator.first(); iterator.isValid(); iterator.next()) {
                        rows.add(i + " " + hex(iterator.key()) + " " + hex(iterator.value()));
                    }
                }
            }
        }
        return rows;
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    static Path copy(Path directory, Path target) {
        for (Path path : walk(directory)) {
            Path to = target.resolve(directory.relativize(path));
            try {
                if (Files.isDirectory(path)) {
                    Files.createDirectories(to);
                } else {
                    Files.copy(path, to);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return target;
    }

    /** Relative file names, without RocksDB's info logs, which even a read-only open creates. */
    static List<String> names(Path directory) {
        return walk(directory).stream()
                .filter(path -> !path.getFileName().toString().startsWith("LOG"))
                .map(path -> directory.relativize(path).toString())
                .toList();
    }

    static List<String> children(Path directory) {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.map(path -> path.getFileName().toString()).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Path> walk(Path directory) {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
