package io.canvass.kv.wholeservice.kvctl;

import io.canvass.kv.tools.cli.ExitStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class DelCommandTest extends SecuredNode {
    private static final String UNTIL = "2030-01-01T00:00:00Z";

    @ParameterizedTest
    @CsvSource({"first/, a-shedlock/job", "last/, shedlock/job", "leased/, leader"})
    void aPrefixWithBothDataAndALockIsDeletedOnlyOnRequest(String prefix, String lock) {
        run("put", prefix + "color", "green");
        if (lock.equals("leader")) {
            run("put", prefix + lock, "web-1", "--ttl", "10m");
        } else {
            run("put", prefix + lock, UNTIL);
        }
        assertThat(exits(ExitStatus.REFUSED, "del", "--prefix", prefix)).contains(prefix + lock, "--include-leased");
        exits(ExitStatus.REFUSED, "del", "--prefix", prefix, "--in-steps");
        assertThat(run("del", "--prefix", prefix, "--include-leased")).isEqualTo("deleted 2\n");
    }

    @Test
    void aDeleteThatIsAimedAtLocksOrAtDataNeedsNoOption() {
        run("put", "aimed/shedlock/a", UNTIL);
        run("put", "aimed/shedlock/b", UNTIL);
        run("put", "aimed/shedlock/c", "", "--ttl", "10m");
        run("put", "aimed/config/shedlock/default-time", "5m");
        run("put", "aimed/config/launch", UNTIL);
        assertThat(run("del", "aimed/shedlock/a")).isEqualTo("deleted 1\n");
        assertThat(run("del", "--prefix", "aimed/shedlock/")).isEqualTo("deleted 2\n");
        assertThat(run("del", "--prefix", "aimed/config/")).isEqualTo("deleted 2\n");
    }

    @Test
    void aTokenThatCannotReadStillDeletes() {
        run("put", "blind/a", "1");
        run("role", "set", "blind", "--write", "blind/");
        run("token", "create", "blind", "--role", "blind", "-o", folder.resolve("blind.token"));
        assertThat(run("del", "--prefix", "blind/", "--token-file", folder.resolve("blind.token")))
                .isEqualTo("deleted 1\n");
    }
}
