package io.canvass.benchmarks.compare;

import java.util.EnumSet;
import java.util.List;

import io.canvass.benchmarks.load.UsageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class OptionsTest {
    @Test
    void defaultsToTheRowsAgainstEtcdAtFullSize() {
        Options options = new Options(List.of());
        assertThat(EnumSet.complementOf(EnumSet.copyOf(options.rows))).containsExactly(Row.BASELINE, Row.START, Row.MIXED, Row.BUSY);
        assertThat(options.deviations(Setting.values())).isEmpty();
    }

    @Test
    void reportsSizesThatDifferFromTheDefaults() {
        assertThat(parse("--kills 20 --election-ms 2000 --soak 1").deviations(Setting.KILLS, Setting.ELECTION_MS))
                .isEqualTo("; below full size: kills 20 of 50; with election-ms 2000");
    }

    @Test
    void acceptsTheReleasedFlags() {
        Options options = parse("--seconds=8 --warmup 0 --settle 0 --only get --connections 16,64 --payload 1 --keys 2"
                + " --systems etcd,canvass --spread --markdown --http-port 1000 --peer-port 2000 --dir d");
        assertThat(options.rows).containsExactly(Row.GET);
        assertThat(options.systems).containsExactly("canvass", "etcd");
        assertThat(options.connections).containsExactly(16, 64);
        assertThat(options.get(Setting.SECONDS)).isEqualTo(8);
    }

    @ParameterizedTest
    @CsvSource({
        "--rows fast, --rows takes idle",
        "--pairs 0, --pairs takes a number from 1 to 100",
        "--pairs, missing value",
        "--rows baseline, --baseline must name a checkout",
        "--rows mixed, --baseline must name a checkout",
        "--rows start, --baseline must name a checkout",
        "--rows grpc-put --only get, --only excludes every row",
        "--voters 4, --voters takes 3",
        "--faults cut, --faults takes kill",
        "--rows cold --systems etcd, --systems applies only",
        "--large-keys 5, must be greater than --keys",
    })
    void reportsInvalidOptions(String line, String message) {
        assertThatThrownBy(() -> parse(line)).isInstanceOf(UsageException.class).hasMessageContaining(message);
    }

    private static Options parse(String line) {
        return new Options(List.of(line.split(" ", -1)));
    }
}
