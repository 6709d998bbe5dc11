package io.canvass.kv.wholeservice.kvctl;

import java.util.List;

import io.canvass.client.CanvassClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

import static org.assertj.core.api.Assertions.assertThat;

class LocksAndCompactTest extends SecuredNode {
    @Test
    void locksAreListedByPrefix() {
        assertThat(run("locks")).hasLineCount(1);
        ClusterOptions options = CommandLine.populateCommand(new ClusterOptions(), "--context=" + folder);
        try (CanvassClient client = options.keyClient()) {
            for (String name : List.of("jobs/a\033", "jobs/b", "other")) {
                assertThat(client.lock(name).owner("w1").tryAcquire()).isPresent();
            }
            assertThat(run("locks", "jobs/")).hasLineCount(3).matches("[ -~\n]*").containsPattern("jobs/b +w1 +\\d+");
            assertThat(column("name", "locks")).containsExactly("jobs/a\033", "jobs/b", "other");
        }
    }

    @Test
    void aCompactionDeletesOnlyTheHistoryBelowItsRevision() {
        List.of("1", "2", "3").forEach(value -> run("put", "compacted", value));
        long last = server.store().revision();
        List.of("0", "", "later").forEach(wrong -> exits(ExitStatus.USAGE, "compact", wrong));
        exits(ExitStatus.REFUSED, "compact", last + 1);
        assertThat(run("compact", last - 1)).isEqualTo("The history now begins at revision " + (last - 1) + ".\n");
        assertThat(run("get", "compacted", "--revision", last - 1)).isEqualTo("2\n");
        run("compact", "now");
        assertThat(server.store().compactRevision()).isEqualTo(last);
    }
}
