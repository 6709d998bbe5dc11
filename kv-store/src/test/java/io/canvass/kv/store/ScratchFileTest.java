package io.canvass.kv.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;

import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.kv.store.ScratchFile.BLOCK_BYTES;
import static io.canvass.kv.store.ScratchFile.SYNC_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ScratchFileTest {
    @TempDir
    private Path folder;

    private static byte[] randomBytes(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, BLOCK_BYTES - 1, BLOCK_BYTES, BLOCK_BYTES + 1, 5 * BLOCK_BYTES + 7})
    void aReadReturnsAllThatWasWrittenBeforeIt(int size) throws IOException {
        byte[] bytes = randomBytes(size);
        try (ScratchFile file = ScratchFile.in(folder, "scratch")) {
            file.write(bytes, 0, size / 3);
            assertThat(file.content().readAllBytes()).isEqualTo(Arrays.copyOf(bytes, size / 3));
            file.write(bytes, size / 3, size - size / 3);
            assertThat(file.content().readAllBytes()).isEqualTo(bytes);
            assertThat(file.size()).isEqualTo(size);
        }
        assertThat(folder).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(ints = {1001, BLOCK_BYTES, SYNC_BYTES - 1, 3 * SYNC_BYTES + 1})
    void theFileIsSyncedInStepsWhateverTheSizeOfAWrite(int writeBytes) throws IOException {
        assertThat(syncsWhileWriting(ScratchFile.at(folder.resolve("scratch")), writeBytes)).isEqualTo(3);
    }

    @Test
    void theFileOfAToolIsNeverSynced() throws IOException {
        assertThat(syncsWhileWriting(ScratchFile.in(folder, "scratch"), BLOCK_BYTES)).isZero();
    }

    private long syncsWhileWriting(ScratchFile file, int writeBytes) throws IOException {
        byte[] bytes = new byte[writeBytes];
        try (file; Recording syncs = new Recording()) {
            syncs.enable("jdk.FileForce").withThreshold(Duration.ZERO);
            syncs.start();
            while (file.size() < 3 * SYNC_BYTES) {
                file.write(bytes);
            }
            syncs.dump(folder.resolve("syncs.jfr"));
        }
        return RecordingFile.readAllEvents(folder.resolve("syncs.jfr")).stream()
                .filter(event -> event.hasField("path") && String.valueOf(event.getString("path")).startsWith(folder.toString()))
                .count();
    }

    @ParameterizedTest
    @ValueSource(strings = {"flipped", "zeroed", "misplaced", "truncated"})
    void aReadFailsIfTheFileHasChanged(String damage) throws IOException {
        byte[] bytes = randomBytes(2 * BLOCK_BYTES + 100);
        try (ScratchFile file = ScratchFile.at(folder.resolve("scratch"))) {
            file.write(bytes);
            switch (damage) {
                case "flipped" -> bytes[bytes.length - 1] ^= 1;
                case "zeroed" -> Arrays.fill(bytes, 0, BLOCK_BYTES, (byte) 0);
                case "misplaced" -> System.arraycopy(bytes, 0, bytes, BLOCK_BYTES, BLOCK_BYTES);
                default -> bytes = Arrays.copyOf(bytes, 2 * BLOCK_BYTES);
            }
            Files.write(folder.resolve("scratch"), bytes);

            assertThatThrownBy(file.content()::readAllBytes)
                    .isInstanceOf(IOException.class).hasMessageContainingAll(folder.toString(), "damaged");
        }
    }
}
