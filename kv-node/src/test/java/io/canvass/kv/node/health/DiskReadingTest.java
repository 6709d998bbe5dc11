package io.canvass.kv.node.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DiskReadingTest {

    @Test
    void whileAReadHangsCallersGetTheLastValueAndStartNoFurtherRead() {
        List<Runnable> hanging = new ArrayList<>();
        DiskReading<String> reading = new DiskReading<>(() -> "new", "old", hanging::add, Duration.ofMillis(1));

        assertThat(List.of(reading.get(), reading.get())).containsOnly("old");
        assertThat(hanging).hasSize(1);

        hanging.removeFirst().run();
        assertThat(reading.get()).isEqualTo("new");
        assertThat(hanging).hasSize(1);
    }
}
