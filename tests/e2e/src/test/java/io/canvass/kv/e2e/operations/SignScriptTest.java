package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Runs {@code .github/sign} with a throw-away key, on folders like those of {@code scripts/release --unsigned}. */
@Tag("full")
class SignScriptTest {
    private static final String LIBRARY = "io/canvass/canvass-raft/1.0.0/canvass-raft-1.0.0";

    private static final String BUILD = """
            mkdir -m 700 owner user tmp
            mkdir -p checkout/.github
            cp "$0/.github/sign" checkout/.github
            cp -R "$0/bin" "$0/scripts" checkout
            git -C checkout init -q
            git -C checkout -c user.name=a -c user.email=a@b commit -qm a --allow-empty
            owner() { gpg --homedir owner -q --batch --pinentry-mode loopback --passphrase "$PASSPHRASE" "$@"; }
            echo 's2k-count 65536' >owner/gpg-agent.conf
            owner --quick-generate-key "$KEY" ed25519 sign 1d
            owner --armor --export-secret-keys >secret.asc
            for arch in x86_64 aarch64; do
                mkdir -p "$arch/maven/${LIBRARY%/*}"
                for file in canvass-{kv-service-1.0.0.jar,1.0.0.tgz,{,image-}1.0.0-linux-$arch.tar.gz} \
                    "maven/$LIBRARY"{.jar,.jar.sha1,-sources.jar,.pom,.module}; do
                    echo "content of $file" >"$arch/$file"
                done
            done
            """;

    /** What SECURITY.md tells a user, and what Maven Central checks. */
    private static final String VERIFY = """
            export GNUPGHOME=$HOME/user
            cd release
            gpg --import KEYS
            gpg --verify SHA256SUMS.asc SHA256SUMS
            sha256sum --check SHA256SUMS
            for file in "$HOME"/bundle/*.asc; do gpg --verify "$file"; done
            test -z "$(gpg --list-secret-keys)"
            """;

    @TempDir
    private Path home;

    @BeforeEach
    void checkTheTools() {
        assumeTrue(run("type gpg git sha256sum").exitValue() == 0, "A tool of the script is missing");
    }

    @AfterEach
    void stopTheAgents() {
        run("gpgconf --homedir owner --kill gpg-agent; gpgconf --homedir user --kill gpg-agent");
    }

    @ParameterizedTest
    @CsvSource({"''", "two words"})
    void bothArchitecturesAndEveryLibraryAreSigned(String passphrase) throws IOException {
        assertSucceeded(run("PASSPHRASE='" + passphrase + "'; " + BUILD));

        assertSucceeded(sign("CANVASS_KEY_PASSPHRASE='" + passphrase + "'"));

        assertThat(home.resolve("release").toFile().list()).containsExactlyInAnyOrder(
                "KEYS", "SHA256SUMS", "SHA256SUMS.asc", "canvass-kv-service-1.0.0.jar", "canvass-1.0.0.tgz",
                "canvass-maven-1.0.0.zip", "canvass-1.0.0-linux-x86_64.tar.gz", "canvass-1.0.0-linux-aarch64.tar.gz",
                "canvass-image-1.0.0-linux-x86_64.tar.gz", "canvass-image-1.0.0-linux-aarch64.tar.gz");
        assertThat(Files.readAllLines(home.resolve("release/SHA256SUMS"))).hasSize(7);
        assertThat(unpackBundle()).map(name -> name.replace(LIBRARY, "")).containsExactlyInAnyOrder(
                ".jar", ".jar.asc", ".jar.sha1", "-sources.jar", "-sources.jar.asc", ".pom", ".pom.asc",
                ".module", ".module.asc");
        assertSucceeded(run(VERIFY));
        assertNoKeyIsLeft();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            echo >>aarch64/canvass-kv-service-1.0.0.jar   | built from different jars
            rm aarch64/*aarch64*                          | No such file
            rm -r x86_64/maven                            | No such file
            ln -s ../secret.asc x86_64/canvass-link       | only plain files
            ln -s /nowhere x86_64/maven/$LIBRARY-link.jar | only plain files
            touch x86_64/maven/.gitattributes             | only plain files
            touch "x86_64/canvass-a b"                    | only plain files
            echo text >secret.asc                         | SIGNING_KEY is not an exported key
            KEY=other@example.net                         | GnuPG cannot sign
            """)
    void badInputGetsNoSignature(String change, String message) {
        assertSucceeded(run(BUILD));

        assertRefused(sign(change), message);
    }

    @Test
    void aWrongPassphraseIsReported() {
        assertSucceeded(run("PASSPHRASE=right; " + BUILD));

        assertRefused(sign("CANVASS_KEY_PASSPHRASE=wrong"), "its passphrase is wrong");
    }

    private void assertRefused(Shell.Result result, String message) {
        assertThat(result.exitValue()).as("%s", result).isOne();
        assertThat(result.err()).contains(message);
        assertThat(home.resolve("release")).doesNotExist();
        assertNoKeyIsLeft();
    }

    private void assertNoKeyIsLeft() {
        assertThat(home.resolve("tmp")).isEmptyDirectory();
        assertThat(home.resolve(".gnupg")).doesNotExist();
    }

    /** Copies the bundle's files into one folder, and returns their paths in the bundle. */
    private List<String> unpackBundle() throws IOException {
        Path folder = Files.createDirectory(home.resolve("bundle"));
        try (ZipFile bundle = new ZipFile(home.resolve("release/canvass-maven-1.0.0.zip").toFile())) {
            List<String> names = bundle.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName).toList();
            for (String name : names) {
                Files.copy(bundle.getInputStream(bundle.getEntry(name)), folder.resolve(Path.of(name).getFileName()));
            }
            return names;
        }
    }

    private static void assertSucceeded(Shell.Result result) {
        assertThat(result.exitValue()).as("%s", result).isZero();
    }

    private Shell.Result sign(String before) {
        return run("set -a; " + before
                + "; SIGNING_KEY=$(cat secret.asc); checkout/.github/sign 1.0.0 x86_64 aarch64 release");
    }

    /** Keeps the script away from the developer's keys and Git settings. */
    private Shell.Result run(String script) {
        return Shell.run(home, Duration.ofMinutes(2), List.of("env", "-i", "HOME=" + home,
                "TMPDIR=" + home.resolve("tmp"), "PATH=" + System.getenv("PATH"), "KEY=trial@example.net",
                "LIBRARY=" + LIBRARY, "bash", "-ec", script, Repository.root().toString()));
    }
}
