package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Bad input stops {@code scripts/release} before it builds anything. {@code bin/test-release} tests a whole release. */
@Tag("full")
class ReleaseScriptTest {
    @TempDir
    private Path checkout;

    @TempDir
    private Path home;

    @BeforeEach
    void commitTheScripts() throws IOException {
        Files.writeString(checkout.resolve("CHANGELOG.md"), "## 1.0.0\n## 1.0.1-rc.1\n");
        String commit = "cp -R \"$0/bin\" \"$0/scripts\" . && git init -q && git add ."
                + " && git -c user.name=a -c user.email=a@b commit -qm a";
        Shell.Result result = run(List.of("sh", "-c", commit, Repository.root().toString()));
        assertThat(result.exitValue()).as("%s", result).isZero();
    }

    @AfterEach
    void nothingWasBuilt() {
        assertThat(checkout.resolve("target")).doesNotExist();
        assertThat(home).isDirectoryNotContaining("glob:**canvass-release*");
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "1.0", "v1.0.0", "1.00.0", "1.0.0-", "1.0.0-rc..1", "1.0.0-rc.01", "1.0.0+1", "1.0.0-SNAPSHOT", "1.0.0\n",
        "1.0.0-aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
    })
    void aMalformedVersionIsRefused(String version) {
        assertRefused(2, "is not a version", version);
    }

    @ParameterizedTest
    @CsvSource({
        "--image, canvass:1.0, is not an image's name",
        "--url, example.net, is not an https address",
        "--scm, https://example.net/<a>, is not an https address",
        "--maintainer, a@example.net, does not have the form",
        "--key, --trial, --key takes a value"
    })
    void aMalformedOptionIsRefused(String option, String value, String message) {
        assertRefused(2, message, "1.0.0", option, value);
    }

    @Test
    void aReleaseIsUnsignedOnlyOnRequestAndWithoutTests() {
        assertRefused(2, "either --key or --unsigned", "1.0.0", "--unsigned", "--without-tests");
        assertThat(run(List.of("scripts/release", "1.0.0")).err()).contains("--key is missing");
        assertThat(run(List.of("scripts/release", "1.0.0", "--unsigned", "--url", "https://example.net", "--image", "a",
                "--maintainer", "A <a@example.net>")).err()).contains("the tests need the signatures");
    }

    @Test
    void aDirtyCheckoutIsRefused() throws IOException {
        Files.writeString(checkout.resolve("notes"), "");
        assertRefused(1, "uncommitted changes", "1.0.0");
    }

    @Test
    void aVersionWithoutReleaseNotesIsRefused() {
        assertRefused(1, "CHANGELOG.md has no heading", "1.0.1");
    }

    @Test
    void aMissingKeyIsRefused() throws IOException {
        // An agent would outlive the test.
        Files.writeString(Files.createDirectory(home.resolve(".gnupg")).resolve("gpg.conf"), "no-autostart");
        assertRefused(1, "GnuPG", "1.0.1-rc.1");
    }

    private void assertRefused(int status, String message, String... arguments) {
        List<String> command = new ArrayList<>(List.of("scripts/release", "--key", "a@example.net", "--url",
                "https://example.net", "--image", "example.net:5000/a/b", "--maintainer", "Ä & B <a@example.net>"));
        command.addAll(List.of(arguments));
        Shell.Result result = run(command);
        assertThat(result.err()).contains(message);
        assertThat(result.exitValue()).isEqualTo(status);
    }

    /** Keeps the script away from the developer's keys and Git settings. */
    private Shell.Result run(List<String> command) {
        List<String> all = new ArrayList<>(
                List.of("env", "-i", "PATH=" + System.getenv("PATH"), "HOME=" + home, "TMPDIR=" + home));
        all.addAll(command);
        return Shell.run(checkout, Duration.ofMinutes(1), all);
    }
}
