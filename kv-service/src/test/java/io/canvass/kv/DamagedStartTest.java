package io.canvass.kv;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.canvass.kv.store.KvStore;
import io.canvass.raft.storage.Damage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Which failed starts end with the status after which systemd does not start the node again. */
class DamagedStartTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT", "MANIFEST-\\d+", "state-\\d+"})
    void aStateWithMissingFilesIsDamage(String missing) throws IOException {
        KvStore.open(folder).close();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(path -> path.getFileName().toString().matches(missing)).toList()) {
                FileSystemUtils.deleteRecursively(file);
            }
        }
        assertThatThrownBy(() -> KvStore.open(folder).close()).isInstanceOf(Damage.class).satisfies(failure ->
                assertThat(StartFailureAnalyzer.damage(new IllegalStateException(failure))).get().asString()
                        .contains("kvctl heal"));
    }

    @Test
    void anotherFailureIsNoDamageWhateverItsWords() throws IOException {
        Path state = Files.createFile(folder.resolve("kvctl heal")).resolve("state");
        assertThatThrownBy(() -> KvStore.open(state).close()).hasMessageContaining("kvctl heal")
                .satisfies(failure -> assertThat(StartFailureAnalyzer.damage(failure)).isEmpty());
    }
}
