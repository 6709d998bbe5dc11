package io.canvass.kv.wholeservice.kvctl;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.tools.Kvctl;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.security.crypto.encrypt.Encryptors;
import org.springframework.security.crypto.encrypt.RsaAlgorithm;
import org.springframework.security.crypto.encrypt.RsaSecretEncryptor;

import static io.canvass.kv.tools.cli.ExitStatus.DONE;
import static io.canvass.kv.tools.cli.ExitStatus.USAGE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

// Config Server's format for shared keys is deprecated.
@SuppressWarnings("deprecation")
class EncryptCommandTest {
    private static final byte[] SECRET = "hunter2\n".getBytes(UTF_8);

    @TempDir
    private Path folder;
    private String warning = "";

    private String run(int status, byte[] value, byte[] key, String options) throws IOException {
        Path file = Files.write(folder.resolve("key"), key);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream(value));
        try {
            assertThat(Kvctl.run(new PrintWriter(out), new PrintWriter(err),
                    Stream.of(("encrypt " + options).split(" ", -1)).map(word -> word.replace("@", file.toString()))
                            .toArray(String[]::new))).as("%s", err).isEqualTo(status);
        } finally {
            System.setIn(original);
        }
        assertThat((status == DONE ? err : out).toString().strip()).isEqualTo(warning);
        return (status == DONE ? out : err).toString().strip();
    }

    private String encrypt(byte[] value, byte[] key, String options) throws IOException {
        String output = run(DONE, value, key, options);
        assertThat(output).startsWith("{cipher}").hasLineCount(1);
        return output.substring("{cipher}".length());
    }

    @Test
    void onlyASingleLineLosesItsLineBreak() throws IOException {
        Charset charset = StandardCharsets.UTF_8;
        for (var value : Map.of("\u00e4 b", "\u00e4 b", "a\n", "a", "\ufeffa\r\n", "a", "a\nb\n", "a\nb\n",
                "a\r\n\r\n \t\r\n", "a", "a\r\n\r\nb\r\n", "a\r\n\r\nb\r\n").entrySet()) {
            String text = encrypt(
                    value.getKey().getBytes(charset), "\ufeffkey\r\n".getBytes(charset), "--shared-key @ --salt cafe");
            assertThat(Encryptors.text("key", "cafe").decrypt(text)).isEqualTo(value.getValue());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {" a", "a ", "a\t", "\na", "a\nb\n\n"})
    void whiteSpaceAroundAValueStaysAndIsNamed(String value) throws IOException {
        warning = "Warning: The value begins or ends with white space, which is part of the secret.";
        String text = encrypt(value.getBytes(UTF_8), SECRET, "--shared-key @");
        assertThat(Encryptors.text("hunter2", "deadbeef").decrypt(text)).isEqualTo(value);
    }

    @Test
    void aPlaceholderInAValueIsRefused() throws IOException {
        for (String value : List.of("k9$a{b}Q", "k9${a", "k9}${a")) {
            String text = encrypt(value.getBytes(UTF_8), SECRET, "--shared-key @");
            assertThat(Encryptors.text("hunter2", "deadbeef").decrypt(text)).isEqualTo(value);
        }
        for (String value : List.of("k9${a:b}Q", "${k9}", "k9}${a\nb}")) {
            assertThat(run(USAGE, value.getBytes(UTF_8), SECRET, "--shared-key @"))
                    .contains("Choose a secret without it").doesNotContain("k9");
        }
    }

    @Test
    void aValueIsTextOfAtMost64KiB() throws IOException {
        String longest = "x".repeat(65_536);
        String text = encrypt(longest.getBytes(UTF_8), SECRET, "--shared-key @");
        assertThat(Encryptors.text("hunter2", "deadbeef").decrypt(text)).isEqualTo(longest);
        assertThat(run(USAGE, (longest + "x").getBytes(UTF_8), SECRET, "--shared-key @")).contains("65536");
        assertThat(run(USAGE, new byte[] {'a', 'b', -1}, SECRET, "--shared-key @")).contains("UTF-8");
        assertThat(run(USAGE, new byte[] {'\n'}, SECRET, "--shared-key @")).contains("empty");
        assertThat(run(USAGE, new byte[0], SECRET, "--shared-key @")).contains("empty");
        assertThat(run(USAGE, "{cipher}00".getBytes(UTF_8), SECRET, "--shared-key @")).contains("already");
    }

    @Test
    void thePublicHalfOfAnRsaKeyIsEnough() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        KeyPair pair = generator.generateKeyPair();
        RsaSecretEncryptor server = new RsaSecretEncryptor(pair);
        SubjectPublicKeyInfo info = SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded());
        for (String form : List.of(server.getPublicKey(), pem("PUBLIC KEY", info.getEncoded()),
                pem("RSA PUBLIC KEY", info.parsePublicKey().getEncoded()))) {
            byte[] key = form.getBytes(UTF_8);
            assertThat(server.decrypt(encrypt(SECRET, key, "--public-key @"))).isEqualTo("hunter2");
            String named = encrypt(SECRET, key, "--public-key @ --alias new --oaep --strong --salt pepper");
            assertThat(named).startsWith("{key:new}");
            assertThat(new RsaSecretEncryptor(pair, RsaAlgorithm.OAEP, "pepper", true).decrypt(named.substring(9)))
                    .isEqualTo("hunter2");
            assertThat(encrypt(SECRET, key, "--public-key @ --alias " + "a".repeat(255))).startsWith("{key:a");
            assertThat(run(USAGE, SECRET, key, "--public-key @ --alias " + "a".repeat(256))).contains("255");
            assertThat(run(USAGE, SECRET, key, "--shared-key @")).contains("not a shared key");
            assertThat(run(USAGE, SECRET, Arrays.copyOf(key, 100), "--public-key @")).contains("no public RSA key");
        }
    }

    @Test
    @Tag("full")
    void theCommandsOfTheManualWorkAndSoDoACertificateAndTheVariables() throws Exception {
        String manual = Files.readAllLines(Path.of("../docs/java/spring-configuration.md")).stream()
                .filter(line -> line.matches(" {4,}(openssl|kvctl encrypt) .*")).collect(Collectors.joining("\n"));
        Files.write(folder.resolve("password.txt"), SECRET);
        ProcessBuilder shell = new ProcessBuilder("bash", "-ec", """
                kvctl() { "$JAVA" -XX:TieredStopAtLevel=1 io.canvass.kv.CanvassApplication kvctl "$@"; }
                %s
                openssl req -x509 -key encrypt.key -subj /CN=shop -out shop.crt
                kvctl encrypt --public-key shop.crt < password.txt
                ENCRYPT_KEY=key ENCRYPT_SALT=cafe kvctl encrypt < password.txt
                """.formatted(manual)).directory(folder.toFile()).redirectError(folder.resolve("log").toFile());
        shell.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
        shell.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        List<String> values = new String(shell.start().getInputStream().readAllBytes(), UTF_8)
                .replace("{cipher}", "").lines().toList();

        assertThat(values).as(Files.readString(folder.resolve("log"))).hasSize(3);
        var rsa = new RsaSecretEncryptor(
                new KeyPair(null, PemContent.load(folder.resolve("encrypt.key")).getPrivateKey()));
        assertThat(List.of(rsa.decrypt(values.get(0)), rsa.decrypt(values.get(1)),
                Encryptors.text("key", "cafe").decrypt(values.get(2)))).containsOnly("hunter2");
    }

    private static String pem(String type, byte[] content) {
        return String.join("\r\n", "-----BEGIN " + type + "-----", Base64.getMimeEncoder().encodeToString(content),
                "-----END " + type + "-----");
    }

    @ParameterizedTest
    @CsvSource({"--shared-key @ hunter2,standard input", "--shared-key hunter2,no such file",
        "--public-key @,no public RSA key", "--public-key @ --shared-key @,together", "--shared-key @ --oaep,need",
        "--shared-key @ --salt abc,hexadecimal", "--public-key @ --alias a},--alias"})
    void aMistakeIsExplainedWithoutTheSecret(String options, String reason) throws IOException {
        assertThat(run(USAGE, SECRET, SECRET, options)).contains(reason).doesNotContain("hunter2");
    }
}
