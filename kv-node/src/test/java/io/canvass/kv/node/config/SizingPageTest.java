package io.canvass.kv.node.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks the first table of docs/operate/sizing.md. A cell's last number applies with the etcd port. */
class SizingPageTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 4})
    void theMemoryServesTheStatedLoad(long gibibytes) throws IOException {
        String[] cells = Files.readAllLines(Path.of("../docs/operate/sizing.md")).stream()
                .filter(line -> line.contains("| **" + gibibytes + " GiB**"))
                .findFirst()
                .orElseThrow()
                .split("\\|", -1);
        Capacity alone = capacity(gibibytes, Map.of());
        Capacity withEtcd = capacity(gibibytes, Map.of("kv.etcd.port", "2379"));

        assertThat(alone.watches()).isGreaterThanOrEqualTo(numbers(cells[1]).getFirst());
        assertThat(alone.waiters()).isGreaterThanOrEqualTo(numbers(cells[2]).getFirst());
        assertThat(withEtcd.watches()).isGreaterThanOrEqualTo(numbers(cells[1]).getLast());
        assertThat(withEtcd.waiters()).isGreaterThanOrEqualTo(numbers(cells[2]).getLast());
        assertThat(withEtcd.leases()).isGreaterThanOrEqualTo(numbers(cells[3]).getFirst());
    }

    private static Capacity capacity(long gibibytes, Map<String, String> settings) {
        return Capacity.of(
                new Binder(new MapConfigurationPropertySource(settings)).bindOrCreate(KvProperties.PREFIX, KvProperties.class),
                new Capacity.Port(10_000, true, false),
                new Resources((gibibytes << 30) * 2 / 5, 20_000));
    }

    private static List<Integer> numbers(String cell) {
        return Pattern.compile("\\d+").matcher(cell.replace(",", "")).results().map(found -> Integer.valueOf(found.group())).toList();
    }
}
