package io.canvass.kv.e2e.operations;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The other tests train their cache without load. */
@Tag("full")
@Timeout(600)
class TrainingIT {
    private static final Duration LIMIT = Duration.ofMinutes(8);

    @TempDir
    private Path folder;

    @Test
    void theCacheKnowsForwardedWritesAndTheRenewalsAndWatchesOfBothPorts() {
        String jar = Repository.application().getLast();
        String cache = folder.resolve("canvass.aot").toString();
        java("-XX:TieredStopAtLevel=1", "-cp", jar, "io.canvass.kv.aot.Train", cache, "4", Repository.sharedFlags());

        String classes = java(Repository.sharedFlags(), "-XX:AOTCache=" + cache, "-XX:+PrintSharedArchiveAndExit",
                "-cp", jar, "-version");
        for (String name : List.of("node.replication.RenewalAttempts$Renewal ", "node.service.streams.KeyStream ",
                "node.replication.VersionGate$Refusal ", "etcd.lease.KeepAliveStream$Started ", "etcd.watch.WatchProtocol ")) {
            assertThat(classes.contains("io.canvass.kv." + name)).as("the cache has %s", name).isTrue();
        }
    }

    private String java(String... arguments) {
        List<String> command = Stream.concat(Stream.of(Repository.java()), Stream.of(arguments)).toList();
        Shell.Result result = Shell.run(folder, LIMIT, command);
        assertThat(result.exitValue()).as("%s", result).isZero();
        return result.out();
    }
}
