package io.canvass.kv.node.maintenance.backup.archive;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.Shell;
import io.canvass.kv.node.support.files.Programs;
import io.canvass.raft.transport.TestAuthority;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** age keys and S3 credentials. */
class KeyFilesTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(ints = {1, 65_336, 65_352, 65_536, 65_537, 131_072, 300_000})
    void theAgeProgramAndCanvassReadEachOthersFilesAndKeys(int size) throws IOException {
        Assumptions.assumeTrue(Programs.isInstalled("age"), "age is not installed");
        byte[] plain = new byte[size];
        new Random(size).nextBytes(plain);
        run("age-keygen", "-o", "their.key");
        String theirs = run("age-keygen", "-y", "their.key").strip();
        Age.Key ours = Age.newKey();
        Files.writeString(folder.resolve("our.key"), ours.fileText());
        Files.write(folder.resolve("our.age"), encrypt(plain, List.of(theirs, ours.recipient())));

        for (String key : List.of("their.key", "our.key")) {
            run("age", "-d", "-i", key, "-o", "plain", "our.age");
            assertThat(folder.resolve("plain")).hasBinaryContent(plain);
        }
        run("age", "-r", theirs, "-o", "their.age", "plain");
        assertThat(decrypt(Files.readAllBytes(folder.resolve("their.age")), Age.identities(folder.resolve("their.key")))).isEqualTo(plain);

        run("age", "--armor", "-r", ours.recipient(), "-o", "text.age", "plain");
        byte[] text = Files.readAllBytes(folder.resolve("text.age"));
        List<String> keys = List.of(ours.identity());
        try (OpenBackup backup = OpenBackup.of("text.age", new ByteArrayInputStream(text), keys)) {
            assertThat(backup.content().readAllBytes()).isEqualTo(plain);
        }
        for (int length : List.of(20, 100, text.length / 2, text.length - 10)) {
            assertThatThrownBy(() -> decrypt(Arrays.copyOf(text, length), keys)).hasMessageContaining("cut short");
        }
    }

    @Test
    void aCutInTheHeaderOrAroundAChunkIsRefused() throws IOException {
        Age.Key key = Age.newKey();
        byte[] whole = encrypt(new byte[2 << 16], List.of(key.recipient()));
        int chunk = whole.length - (1 << 16) - 16;
        IntStream.concat(IntStream.range(0, 220), IntStream.of(65_552, chunk - 1, chunk, chunk + 1, chunk + 16, whole.length - 1, whole.length + 1))
                .forEach(length -> assertThatThrownBy(() -> decrypt(Arrays.copyOf(whole, length), List.of(key.identity())), "%d bytes", length)
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("cut short or damaged"));
    }

    @Test
    void aCutHeaderIsNotTakenForAWrongKeyAmongSeveral() throws IOException {
        Age.Key key = Age.newKey();
        byte[] whole = encrypt(new byte[] {7}, List.of(key.recipient()));
        String other = Age.newKey().identity();
        for (List<String> keys : List.of(List.of(key.identity(), other), List.of(other, key.identity()))) {
            assertThat(decrypt(whole, keys)).containsExactly(7);
            assertThatThrownBy(() -> decrypt(Arrays.copyOf(whole, 100), keys)).hasMessageContaining("cut short");
        }
    }

    @Test
    void keysOfOtherTypesAreSkippedAndNamedIfNoneFits() throws IOException {
        Age.Key key = Age.newKey();
        Path file = Files.write(folder.resolve("keys"),
                List.of("AGE-SECRET-KEY-PQ-1TULIP", key.identity(), "AGE-PLUGIN-YUBIKEY-1TULIP"));
        assertThat(decrypt(encrypt(new byte[] {7}, List.of(key.recipient())), Age.identities(file))).containsExactly(7);
        byte[] foreign = encrypt(new byte[] {7}, List.of(Age.newKey().recipient()));
        assertThatThrownBy(() -> decrypt(foreign, Age.identities(file)))
                .hasMessageContainingAll("No key", "AGE-SECRET-KEY-PQ, AGE-PLUGIN-YUBIKEY", "age --decrypt")
                .hasMessageNotContaining("TULIP");
        Files.writeString(file, "AGE-SECRET-KEY-1TULIP", StandardOpenOption.APPEND);
        assertThatThrownBy(() -> Age.identities(file)).hasMessageContaining("intact keys");
    }

    @Test
    void aHundredKeysWork() throws IOException {
        List<Age.Key> keys = Stream.generate(Age::newKey).limit(Age.MAX_KEYS).toList();
        byte[] plain = {7};
        Path file = Files.write(folder.resolve("keys"), keys.stream().map(Age.Key::fileText).toList());
        assertThat(decrypt(encrypt(plain, keys.stream().map(Age.Key::recipient).toList()), List.of(keys.getLast().identity()))).isEqualTo(plain);
        assertThat(decrypt(encrypt(plain, List.of(keys.getLast().recipient())), Age.identities(file))).isEqualTo(plain);
        Files.writeString(file, Age.newKey().fileText(), StandardOpenOption.APPEND);
        assertThatThrownBy(() -> Age.identities(file)).hasMessageContaining("1 to 100").hasMessageNotContaining(keys.getFirst().identity());
    }

    @Test
    void filesFromWindowsAreRead() throws IOException {
        Charset charset = StandardCharsets.UTF_16LE;
        Age.Key key = Age.newKey();
        assertThat(Age.identities(windows("key", key.fileText(), charset))).containsExactly(key.identity());
        windows("AWS_ACCESS_KEY_ID", "id\n", charset);
        windows("AWS_SECRET_ACCESS_KEY", "a/b=", charset);
        String ca = windows("ca", new TestAuthority("store").pem(), charset).toString();
        for (Path path : List.of(
                folder,
                windows("ini", "[default]\n# aws_access_key_id = old\naws_access_key_id = id\naws_secret_access_key = a/b= \n", charset),
                windows("notes", "aws_access_key_id = id # of May\naws_secret_access_key = 'a/b='\t; it's new\n"
                        + "aws_session_token = # none", charset),
                windows("ends", "export AWS_ACCESS_KEY_ID=\"id\";\nexport AWS_SECRET_ACCESS_KEY=a/b=; # new", charset),
                windows("line", "export AWS_ACCESS_KEY_ID='id';export A=1 AWS_SECRET_ACCESS_KEY=a/b=", charset),
                windows("sh", "AWS_ACCESS_KEY_ID=id; export AWS_ACCESS_KEY_ID\nAWS_SECRET_ACCESS_KEY=a/b=;", charset),
                windows("cmd", "SET AWS_ACCESS_KEY_ID=id\nset AWS_SECRET_ACCESS_KEY=a/b=", charset),
                windows("ps1", "$Env:AWS_ACCESS_KEY_ID=\"id\"\n$env:AWS_SECRET_ACCESS_KEY = 'a/b='", charset),
                windows("env", "export AWS_ACCESS_KEY_ID='id'\n\nAWS_SECRET_ACCESS_KEY=\"a/b=\"", charset))) {
            S3Access access =
                    S3Settings.access("endpoint=https://localhost", "credentials-file=" + path, "ca-file=" + ca);
            assertThat(access.credentials()).isEqualTo(AwsBasicCredentials.create("id", "a/b="));
            assertThat(access.trust()).isPresent();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a;b", "ab;", "#ab", "a#b", "a'b", "a=b"})
    void aSecretKeepsItsPunctuation(String secret) throws IOException {
        Path file = windows("env", "AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=" + secret, StandardCharsets.UTF_8);
        assertThat(S3Settings.access("endpoint=https://localhost", "credentials-file=" + file).credentials())
                .isEqualTo(AwsBasicCredentials.create("id", secret));
    }

    private Path windows(String name, String text, Charset charset) throws IOException {
        return Files.writeString(folder.resolve(name), "\ufeff" + text.replace("\n", "\r\n"), charset);
    }

    private static byte[] encrypt(byte[] plain, List<String> recipients) throws IOException {
        ByteArrayOutputStream encrypted = new ByteArrayOutputStream();
        try (OutputStream out = Age.encrypt(encrypted, recipients)) {
            out.write(plain);
        }
        return encrypted.toByteArray();
    }

    private static byte[] decrypt(byte[] encrypted, List<String> identities) throws IOException {
        return Age.decrypt(new ByteArrayInputStream(encrypted), identities).readAllBytes();
    }

    private String run(String... command) {
        Shell.Result result = Shell.run(folder, Duration.ofMinutes(1), List.of(command));
        assertThat(result.exitValue()).as("%s", result).isZero();
        return result.out();
    }
}
