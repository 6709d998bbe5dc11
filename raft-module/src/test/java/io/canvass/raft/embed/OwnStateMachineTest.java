package io.canvass.raft.embed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.runtime.StateMachine;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A replica of a state machine that keeps its own file. */
@Tag("gate")
class OwnStateMachineTest {
    private final String address = "127.0.0.1:" + Ports.next();

    @TempDir
    private Path folder;

    /** A counter whose file has the applied index and the value. */
    private static final class FileCounter implements StateMachine<Bytes> {
        private final Path file;
        private long index;
        private long value;
        private volatile boolean closed;

        FileCounter(Path file) throws IOException {
            this.file = file;
            if (Files.exists(file)) {
                List<String> lines = Files.readAllLines(file);
                index = Long.parseLong(lines.get(0));
                value = Long.parseLong(lines.get(1));
            }
        }

        synchronized long value() {
            return value;
        }

        @Override
        public synchronized long appliedIndex() {
            return index;
        }

        @Override
        public synchronized List<Bytes> apply(List<Entry> entries) {
            return entries.stream().map(entry -> {
                index = entry.index();
                value += entry.kind() == EntryKind.COMMAND ? Counter.number(entry.data().array()) : 0;
                return Bytes.wrap(Counter.bytes(value));
            }).toList();
        }

        @Override
        public synchronized long flush() {
            try {
                Files.writeString(file, index + "\n" + value);
                return index;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void checkpoint(Path directory) {
            throw new AssertionError("A single replica sends no snapshot");
        }

        @Override
        public void install(Path directory) {
            throw new AssertionError("A single replica receives no snapshot");
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    private ReplicaBuilder builder() {
        return Replica.builder("a", folder.resolve("a")).voter("a", address).requestTimeout(Duration.ofSeconds(60));
    }

    private FileCounter counter() throws IOException {
        return new FileCounter(folder.resolve("counter"));
    }

    @Test
    void aRestartAppliesOnlyWhatTheMachineHasNotSaved() throws Exception {
        FileCounter first = counter();
        try (Replica replica = builder().start(first)) {
            assertThat(Counter.number(replica.propose(Counter.bytes(5)))).isEqualTo(5);
            first.flush();
            assertThat(Counter.number(replica.propose(Counter.bytes(2)))).isEqualTo(7);
        }
        assertThat(first.closed).isTrue();

        FileCounter second = counter();
        assertThat(second.appliedIndex()).isPositive();
        try (Replica replica = builder().start(second)) {
            assertThat(replica.read(second::value)).isEqualTo(7);
        }
    }

    @Test
    void aStateWithoutALogIsRefusedAndNothingIsCreated() throws Exception {
        Files.writeString(folder.resolve("counter"), "3\n5");

        assertThatThrownBy(() -> builder().start(counter())).hasMessageContaining("a saved state but no log");
        assertThat(folder.resolve("a")).doesNotExist();
    }

    @Test
    void aFailedStartFreesThePortAndTheDirectory() throws Exception {
        builder().start(counter()).close();
        Files.writeString(folder.resolve("counter"), "1000\n5");
        FileCounter ahead = counter();
        assertThatThrownBy(() -> builder().start(ahead)).hasMessageContaining("a log that contains index 1000");
        assertThat(ahead.closed).isFalse();

        Files.delete(folder.resolve("counter"));
        try (Replica replica = builder().start(counter())) {
            assertThat(Counter.number(replica.propose(Counter.bytes(1)))).isEqualTo(1);
        }
    }
}
