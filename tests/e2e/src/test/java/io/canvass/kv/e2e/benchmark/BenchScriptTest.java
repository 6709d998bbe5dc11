package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.List;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class BenchScriptTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --pairs 0                | --pairs must be a number from 1 to 99
            --pairs 100              | --pairs must be a number from 1 to 99
            --seconds 1.5            | --seconds must be a number from 1 to 60
            --warmup 601             | --warmup must be a number from 1 to 600
            --keys 9999              | --keys must be a number from 10000 to 50000000
            --keys 50000001          | --keys must be a number from 10000 to 50000000
            --value-size 31          | --value-size must be a number from 32 to 4096
            --voters 4               | --voters must be 3 or 5
            --baseline 0000000       | --baseline: '0000000' is not a readable file or a commit
            --rows load              | the row 'load' needs --keys
            --memory-limit 2048      | --memory-limit is only for 'large'
            --instances 100          | --instances is only for 'fleet'
            --rows                   | --rows needs a value
            --rows read,reed         | unknown row 'reed'
            --rows tool-put          | needs --tool
            --tool /missing          | --tool: '/missing' is not a program
            --etcd /missing          | --etcd: '/missing' is not a program
            --baseline /missing      | --baseline: '/missing' is not a readable file
            --quick                  | unknown option '--quick'
            --pairs 99 --seconds 60 --warmup 600 --keys 50000000 --value-size 4096 | is not an etcd server
            """)
    void aBadOptionIsNamed(String options, String message) {
        Shell.Result result = compare(options);

        assertThat(result.exitValue()).isEqualTo(2);
        assertThat(result.err()).contains(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --instances 9              | --instances must be a number from 10 to 20000
            --ttl 301                  | --ttl must be a number from 2 to 300
            --keys 20000               | has no option '--keys'
            --rows read                | The rows are pause,kill,restart
            --instances 20000 --ttl 2  | is not an etcd server
            """)
    void aBadOptionOfTheFleetIsNamed(String options, String message) {
        Shell.Result result = Shell.run(Repository.root(), Duration.ofMinutes(1),
                List.of("sh", "-c", "bin/bench fleet --no-build --etcd true " + options));

        assertThat(result.exitValue()).isEqualTo(2);
        assertThat(result.err()).contains(message);
    }

    @Test
    void theScriptKnowsEveryRow() {
        String known = compare("--tool true --rows none").err().replaceAll("(?s).*The rows are (\\S+).*", "$1");

        assertThat(Rows.all(new Floor(1, 1), "", 1)).map(Row::name).containsExactlyInAnyOrder(known.split(",", -1));
    }

    /** With this etcd, no comparison can start. */
    private static Shell.Result compare(String options) {
        return Shell.run(Repository.root(), Duration.ofMinutes(1), List.of("sh", "-c", "bin/bench compare --no-build --etcd true " + options));
    }
}
