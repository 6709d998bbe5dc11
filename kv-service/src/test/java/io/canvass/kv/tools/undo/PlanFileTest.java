package io.canvass.kv.tools.undo;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@EnabledOnOs(OS.LINUX)
class PlanFileTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 9, 500, 100_000, 250_000})
    void aFlippedBitIsFoundBeforeTheFirstChange(int position, @TempDir Path folder) throws IOException {
        List<Change> changes = new ArrayList<>();
        try (PlanFile plan = new PlanFile(folder)) {
            for (int i = 0; i < 400; i++) {
                plan.add(new Change(Change.Action.UPDATE, Bytes.wrap(new byte[8]), Bytes.wrap(new byte[1000]), i));
            }
            try (RandomAccessFile file = new RandomAccessFile(openFileIn(folder).toFile(), "rw")) {
                file.seek(position);
                int old = file.read();
                file.seek(position);
                file.write(old ^ 1);
            }

            assertThatThrownBy(() -> plan.forEach(changes::add))
                    .isInstanceOf(IOException.class).hasMessageContainingAll(folder.toString(), "damaged");
        }
        assertThat(changes).isEmpty();
    }

    /** The file has no name, but this process has a link to it. */
    private static Path openFileIn(Path folder) throws IOException {
        try (Stream<Path> links = Files.list(Path.of("/proc/self/fd"))) {
            for (Path link : links.toList()) {
                try {
                    if (Files.readSymbolicLink(link).startsWith(folder.toRealPath())) {
                        return link;
                    }
                } catch (NoSuchFileException _) {
                    // Another thread has closed its file.
                }
            }
        }
        throw new AssertionError("No file in " + folder + " is open");
    }
}
