package io.canvass.kv.e2e.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the README's line that unpacks the archive. A script that packs one file stands in for {@code bin/archive}. */
class ReadmeInstallTest {
    private static final String ARCHIVE = """
            #!/bin/sh
            mkdir -p target/canvass/bin && echo released >target/canvass/bin/kvctl
            tar -C target -czf target/canvass-2-linux.tar.gz canvass && touch target/canvass-1-linux.tar.gz
            echo "$PWD/target/canvass-2-linux.tar.gz"
            """;

    @TempDir
    private Path home;

    @Test
    void theNewArchiveIsUnpackedOutsideTheCheckoutAndOnlyOnce() throws IOException {
        Path checkout = checkout("canvass");
        Path unpacked = home.resolve("canvass-admin/canvass/bin/kvctl");

        assertThat(unpack(checkout).exitValue()).isZero();
        assertThat(unpacked).hasContent("released");

        Files.writeString(unpacked, "kept");
        assertThat(unpack(checkout).exitValue()).isNotZero();
        assertThat(unpacked).hasContent("kept");
        assertUntouched(checkout);
    }

    @Test
    void aCheckoutInThePlaceOfTheArchiveIsNotOverwritten() throws IOException {
        Path checkout = checkout("canvass-admin/canvass");

        assertThat(unpack(checkout).exitValue()).isNotZero();
        assertUntouched(checkout);
    }

    private Path checkout(String name) throws IOException {
        Path bin = Files.createDirectories(home.resolve(name).resolve("bin"));
        Files.writeString(bin.resolve("kvctl"), "source");
        assertThat(Files.writeString(bin.resolve("archive"), ARCHIVE).toFile().setExecutable(true)).isTrue();
        return home.resolve(name);
    }

    private Shell.Result unpack(Path checkout) throws IOException {
        List<String> lines = Files.readAllLines(Repository.root().resolve("README.md")).stream()
                .filter(line -> line.contains("tar -x"))
                .toList();
        assertThat(lines).hasSize(1);
        return Shell.run(checkout, Duration.ofMinutes(1), List.of("env", "HOME=" + home, "bash", "-c", lines.get(0)));
    }

    private static void assertUntouched(Path checkout) {
        assertThat(checkout.resolve("bin/kvctl")).hasContent("source");
        assertThat(checkout.resolve("canvass")).doesNotExist();
    }
}
