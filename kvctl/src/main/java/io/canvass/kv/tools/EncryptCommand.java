package io.canvass.kv.tools;

import java.io.ByteArrayInputStream;
import java.io.Console;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ToolException;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.crypto.util.OpenSSHPublicKeyUtil;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.openssl.PEMParser;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.security.crypto.encrypt.Encryptors;
import org.springframework.security.crypto.encrypt.RsaAlgorithm;
import org.springframework.security.crypto.encrypt.RsaSecretEncryptor;
import org.springframework.security.crypto.encrypt.TextEncryptor;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** {@code kvctl encrypt}. No message quotes a key or a value. */
@Command(
        name = "encrypt",
        mixinStandardHelpOptions = true,
        description = "Encrypt the text on the standard input, and print it as a {cipher} value for the Spring Boot"
                + " starter or Config Server. Needs no node. A single line loses its line break.")
final class EncryptCommand implements Callable<Integer> {
    static final int MAX_VALUE_BYTES = 64 << 10;
    private static final String DEFAULT_SALT = "deadbeef";
    private static final Pattern PUBLIC_KEY =
            Pattern.compile("-----BEGIN (RSA )?PUBLIC KEY-----[^-]*-----END [A-Z ]*-----");
    private static final Pattern SSH_KEY = Pattern.compile("ssh-rsa (\\S+)");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--public-key", paramLabel = "FILE",
            description = "A public RSA key or its certificate as PEM, or the output of Config Server's /key.")
    private Optional<Path> publicKey = Optional.empty();

    @Option(names = "--shared-key", paramLabel = "FILE",
            description = "A file with the applications' encrypt.key, in one line. Default: the key in ENCRYPT_KEY.")
    private Optional<Path> sharedKey = Optional.empty();

    @Option(names = "--salt", paramLabel = "SALT",
            description = "The applications' encrypt.salt, or encrypt.rsa.salt for a key store. Default: ENCRYPT_SALT"
                    + " for a shared key, or else deadbeef.")
    private Optional<String> salt = Optional.empty();

    @Option(names = "--alias", paramLabel = "NAME",
            description = "Name the key's alias in the value, for a key store with several keys.")
    private Optional<String> alias = Optional.empty();

    @Option(names = "--oaep", description = "For a key store with encrypt.rsa.algorithm=OAEP.")
    private boolean oaep;

    @Option(names = "--strong", description = "For a key store with encrypt.rsa.strong=true.")
    private boolean strong;

    /** Picocli's own error would repeat a secret that was given as an argument. */
    @Unmatched
    private List<String> unmatched = new ArrayList<>();

    @Override
    public Integer call() {
        require(unmatched.isEmpty(), "Unknown option or argument. Give the value on the standard input. See --help.");
        require(publicKey.isEmpty() || sharedKey.isEmpty(), "--public-key and --shared-key cannot be used together.");
        require(publicKey.isPresent() || (alias.isEmpty() && !oaep && !strong),
                "--alias, --oaep and --strong need --public-key.");
        require(alias.orElse("none").matches("[\\w.@ -]{1,255}"),
                "--alias must have 1 to 255 letters, digits, spaces or the characters _.@-");
        require(salt.filter(String::isBlank).isEmpty(), "--salt is empty.");
        TextEncryptor key = publicKey.map(this::rsa).orElseGet(this::shared);
        String value = askForValue().orElseGet(EncryptCommand::readValue);
        require(!value.contains("\ufffd"), "The value has an unreadable character. Give it as a file in UTF-8.");
        require(!value.isEmpty(), "The standard input is empty. Give the value there.");
        require(!value.startsWith("{cipher}"), "The value is encrypted already.");
        require(!value.contains("${") || value.indexOf("${") > value.lastIndexOf('}'), "The value contains ${...},"
                + " which Spring would replace after it has decrypted the value. Choose a secret without it.");
        // Nobody can see such a mistake afterwards. The line break that ends several lines is usual.
        if (!value.strip().equals(value.replaceFirst("\\r?\\n\\z", ""))) {
            spec.commandLine().getErr()
                    .println("Warning: The value begins or ends with white space, which is part of the secret.");
        }
        Output.of(spec).println("{cipher}" + alias.map(name -> "{key:" + name + "}").orElse("") + key.encrypt(value));
        return ExitStatus.DONE;
    }

    // Config Server's format. The replacements derive another key.
    @SuppressWarnings("deprecation")
    private TextEncryptor shared() {
        String key = sharedKey.map(file -> read("--shared-key", file)).or(() -> variable("ENCRYPT_KEY")).orElse("");
        require(!key.isEmpty(), "There is no key. Give --public-key or --shared-key, or set ENCRYPT_KEY.");
        require(!key.contains("-----BEGIN") && !key.startsWith("ssh-"),
                "The key is not a shared key. Give the public half of an RSA key with --public-key.");
        require(sharedKey.isEmpty() || !key.contains("\n"), "The file of --shared-key must have one line.");
        require(!key.contains("\ufffd"), "ENCRYPT_KEY cannot be read in this locale. Use --shared-key.");
        String hex = salt.or(() -> variable("ENCRYPT_SALT")).orElse(DEFAULT_SALT);
        require(hex.matches("\\p{XDigit}+") && hex.length() % 2 == 0,
                "The salt must be an even number of hexadecimal digits.");
        return Encryptors.text(key, hex);
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank());
    }

    private TextEncryptor rsa(Path file) {
        String text = read("--public-key", file);
        try {
            TextEncryptor key = new RsaSecretEncryptor(
                    parse(text), oaep ? RsaAlgorithm.OAEP : RsaAlgorithm.DEFAULT, salt.orElse(DEFAULT_SALT), strong);
            // Finds an unusable key before the user types the value.
            key.encrypt("");
            return key;
        } catch (IOException | GeneralSecurityException | RuntimeException _) {
            throw new ToolException(ExitStatus.USAGE, file + " has no public RSA key. Get it with"
                    + " 'openssl rsa -pubout' from a private key, or 'keytool -exportcert -rfc' from a key store.");
        }
    }

    private static PublicKey parse(String text) throws IOException, GeneralSecurityException {
        Matcher ssh = SSH_KEY.matcher(text);
        Matcher pem = PUBLIC_KEY.matcher(text);
        SubjectPublicKeyInfo key;
        if (ssh.find()) {
            key = SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(
                    OpenSSHPublicKeyUtil.parsePublicKey(Base64.getDecoder().decode(ssh.group(1))));
        } else if (pem.find()) {
            try (PEMParser parser = new PEMParser(new StringReader(pem.group()))) {
                key = (SubjectPublicKeyInfo) parser.readObject();
            }
        } else {
            return Objects.requireNonNull(PemContent.of(text)).getCertificates().getFirst().getPublicKey();
        }
        return KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(key.getEncoded()));
    }

    /** The message leaves out the file's name, which may be the key itself by mistake. */
    private static String read(String option, Path file) {
        try {
            return TextFile.read(file);
        } catch (IOException e) {
            String reason = e instanceof FileSystemException named && named.getReason() != null
                    ? named.getReason() : TextFile.reason(e);
            throw new ToolException(ExitStatus.USAGE, "The file of " + option + " cannot be read: " + reason + ".");
        }
    }

    private static String readValue() {
        try {
            byte[] bytes = System.in.readNBytes(MAX_VALUE_BYTES + 1);
            require(bytes.length <= MAX_VALUE_BYTES, "The value is longer than " + MAX_VALUE_BYTES + " bytes.");
            String text = TextFile.reader(new ByteArrayInputStream(bytes)).readAllAsString();
            return text.lines().skip(1).allMatch(String::isBlank) ? text.lines().findFirst().orElse("") : text;
        } catch (IOException e) {
            throw new ToolException(ExitStatus.USAGE, "The standard input cannot be read: " + TextFile.reason(e) + ".");
        }
    }

    /** On a terminal, asks for one line and does not show it. */
    private static Optional<String> askForValue() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal)
                .map(terminal -> new String(Objects.requireNonNullElse(terminal.readPassword("Value: "), new char[0])));
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new ToolException(ExitStatus.USAGE, problem);
        }
    }
}
