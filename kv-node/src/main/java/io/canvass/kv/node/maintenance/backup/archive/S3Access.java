package io.canvass.kv.node.maintenance.backup.archive;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import javax.net.ssl.TrustManagerFactory;

import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.ProxySetting;
import io.canvass.kv.node.support.files.PemFiles;
import io.canvass.kv.node.support.files.TextFile;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

import static io.canvass.kv.node.config.InvalidSettingException.withoutPassword;

/** How to reach an S3 store. The files are read for each connection, so they can be replaced while a node runs. */
public final class S3Access {
    static final String REGION = "[A-Za-z0-9][A-Za-z0-9-]{0,62}";

    private static final String KEY_ID = "AWS_ACCESS_KEY_ID";
    private static final String SECRET = "AWS_SECRET_ACCESS_KEY";
    private static final String SESSION = "AWS_SESSION_TOKEN";
    private static final List<String> NAMES = List.of(KEY_ID, SECRET, SESSION);
    /** What can follow a value. As in a shell and in AWS's files, a comment needs a space before it. */
    private static final String NEXT = "(?=$|[#;]|export\\s|\\w+=)";
    /** One of the assignments on a line, as a shell, cmd, PowerShell or AWS's credentials file has it. */
    private static final Pattern ASSIGNMENT = Pattern.compile(
            "\\G(?i:(?:export|set|declare -x)\\s+|\\$env:)?(?<name>\\w+)\\s*=\\s*+(?:(?<=\\s)[#;].*"
                    + "|(?<quote>[\"'])(?<quoted>.*?)\\k<quote>(?:;\\s*+|\\s++|$)" + NEXT
                    + "|(?<plain>\\S*+(?=\\s*+" + NEXT + ")|.*)\\s*+)");
    /** Only in a script does a semicolon end a value without quotes. Elsewhere it can be a part of the secret. */
    private static final Pattern SCRIPT = Pattern.compile("(?m)(^|\\s)export\\s|^" + KEY_ID + "=\\S+;");
    private static final List<String> ENCRYPTIONS = List.of("", "AES256", "aws:kms", "aws:kms:dsse");
    private static final int MAX_PORT = 65535;

    private final KvProperties.S3 settings;
    private final String namePrefix;

    /**
     * @param namePrefix what precedes a setting's name in messages, such as {@code --s3-}
     * @throws InvalidSettingException if a value is missing or malformed
     */
    public S3Access(KvProperties.S3 settings, String namePrefix) {
        this.settings = settings;
        this.namePrefix = namePrefix;
        if (!isEndpoint(settings.endpoint())) {
            throw invalid("endpoint", withoutPassword(settings.endpoint()), "S3 needs the store's URL, without credentials or a query",
                    "set it to a URL such as https://s3.eu-west-1.amazonaws.com");
        }
        if (!settings.region().matches(REGION)) {
            throw invalid("region", settings.region(), "that is not the name of a region", "set it to a name such as us-east-1");
        }
        if (usesRole()) {
            requireRole();
        } else if (settings.credentialsFile().isBlank()) {
            throw invalidCredentials("S3 needs credentials or " + namePrefix + "role-arn, and none are searched for");
        }
        ProxySetting.check(namePrefix, settings.proxy(), settings.proxyCredentialsFile());
        requireEncryption();
    }

    boolean usesRole() {
        return !(settings.roleArn() + settings.webIdentityTokenFile() + settings.stsEndpoint()).isEmpty();
    }

    private void requireRole() {
        if (!settings.roleArn().matches("\\p{Graph}{1,2048}")) {
            throw invalid("role-arn", settings.roleArn(), "a token file and a token service need the name of a role",
                    "set it to an ARN such as arn:aws:iam::123456789012:role/backups");
        }
        if (!settings.credentialsFile().isBlank()) {
            throw invalid("credentials-file", settings.credentialsFile(), namePrefix + "role-arn is set too",
                    "use either keys or a role");
        }
        if (settings.webIdentityTokenFile().isBlank()) {
            throw invalidToken("a role needs a token, and none is searched for");
        }
        // The SDK would drop a path, and send the token to another URL than the configured one.
        if (!isEndpoint(settings.stsEndpoint()) || !settings.stsEndpoint().matches("https?://[^/]+/?")) {
            throw invalid("sts-endpoint", withoutPassword(settings.stsEndpoint()),
                    "a role needs the token service's URL, without credentials, a path or a query",
                    "set it to a URL such as https://sts.eu-west-1.amazonaws.com");
        }
    }

    private void requireEncryption() {
        String encryption = settings.serverSideEncryption();
        if (!ENCRYPTIONS.contains(encryption)) {
            throw invalid("server-side-encryption", encryption, "S3 has no such encryption",
                    "set it to AES256, aws:kms or aws:kms:dsse");
        }
        String key = settings.kmsKeyId();
        if (!key.isEmpty() && !(encryption.startsWith("aws:kms") && key.matches("\\p{Graph}{1,2048}"))) {
            throw invalid("kms-key-id", key, "it must be a key's ID or ARN, and needs an encryption with KMS",
                    "correct it, or set " + namePrefix + "server-side-encryption to aws:kms");
        }
    }

    private static boolean isEndpoint(String text) {
        try {
            URI url = new URI(text);
            return text.matches("https?://[^@?#]+") && url.getHost() != null && url.getPort() <= MAX_PORT;
        } catch (URISyntaxException _) {
            return false;
        }
    }

    KvProperties.S3 settings() {
        return settings;
    }

    /** @throws InvalidSettingException if a file is unusable */
    public void checkFiles() {
        if (usesRole()) {
            webIdentityToken();
        } else {
            credentials();
        }
        trust();
        proxy();
    }

    String webIdentityToken() {
        String token;
        try {
            token = TextFile.read(Path.of(settings.webIdentityTokenFile()));
        } catch (IOException e) {
            throw invalidToken("it cannot be read (" + TextFile.reason(e) + ")");
        }
        if (!token.matches("\\p{Graph}+")) {
            throw invalidToken("it does not hold one token on a single line");
        }
        return token;
    }

    ProxyConfiguration proxy() {
        ProxyConfiguration.Builder proxy =
                ProxyConfiguration.builder().useSystemPropertyValues(false).useEnvironmentVariableValues(false);
        if (!settings.proxy().isEmpty()) {
            proxy.endpoint(URI.create(settings.proxy().replaceFirst("/$", "")));
        }
        if (!settings.proxyCredentialsFile().isEmpty()) {
            String[] login = proxyLogin().split(":", 2);
            proxy.username(login[0]).password(login[1]).preemptiveBasicAuthenticationEnabled(true);
        }
        return proxy.build();
    }

    private String proxyLogin() {
        try {
            return TextFile.readLogin(Path.of(settings.proxyCredentialsFile()));
        } catch (IOException e) {
            throw invalid("proxy-credentials-file", settings.proxyCredentialsFile(),
                    "it cannot be used (" + TextFile.reason(e) + ")", "name a file with the one line USER:PASSWORD");
        }
    }

    AwsCredentials credentials() {
        Path path = Path.of(settings.credentialsFile());
        Map<String, String> values;
        try {
            values = Files.isDirectory(path) ? readFolder(path) : readFile(path);
        } catch (IOException e) {
            throw invalidCredentials("it cannot be read (" + TextFile.reason(e) + ")");
        }
        return values.getOrDefault(SESSION, "").isEmpty()
                ? AwsBasicCredentials.create(value(values, KEY_ID), value(values, SECRET))
                : AwsSessionCredentials.create(value(values, KEY_ID), value(values, SECRET), value(values, SESSION));
    }

    private String value(Map<String, String> values, String name) {
        String value = values.getOrDefault(name, "");
        if (!value.matches("\\p{Graph}+")) {
            throw invalidCredentials(value.isEmpty() ? "it has no " + name : "its " + name + " has other than visible ASCII characters");
        }
        return value;
    }

    private static Map<String, String> readFolder(Path folder) throws IOException {
        Map<String, String> values = new HashMap<>();
        for (String name : NAMES) {
            if (!Files.notExists(folder.resolve(name))) {
                values.put(name, TextFile.read(folder.resolve(name)));
            }
        }
        return values;
    }

    /** Accepts a file of environment variables, and AWS's credentials file with one profile. */
    private Map<String, String> readFile(Path file) throws IOException {
        Map<String, String> values = new HashMap<>();
        String text = TextFile.read(file);
        boolean script = SCRIPT.matcher(text).find();
        for (MatchResult found : text.lines().flatMap(line -> ASSIGNMENT.matcher(line).results()).toList()) {
            String name = found.group("name").toUpperCase(Locale.ROOT);
            String plain = Objects.requireNonNullElse(found.group("plain"), "");
            String value = Objects.requireNonNullElse(
                    found.group("quoted"), script ? plain.replaceFirst(";$", "") : plain);
            if (NAMES.contains(name) && values.put(name, value) != null) {
                throw invalidCredentials("it has more than one " + name);
            }
        }
        return values;
    }

    /** Empty for the Java runtime's authorities. */
    Optional<TrustManagerFactory> trust() {
        if (settings.caFile().isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(PemFiles.trusting(Path.of(settings.caFile())).getManagers().getTrustManagerFactory());
        } catch (IOException e) {
            throw invalid("ca-file", settings.caFile(), "it cannot be used (" + TextFile.reason(e) + ")",
                    "name a PEM file with the CA certificate of the store");
        }
    }

    private InvalidSettingException invalidCredentials(String problem) {
        return invalid("credentials-file", settings.credentialsFile(), problem,
                "name a file with the lines " + KEY_ID + "=... and " + SECRET + "=..., or a folder with two files of those names");
    }

    private InvalidSettingException invalidToken(String problem) {
        return invalid("web-identity-token-file", settings.webIdentityTokenFile(), problem,
                "name the file with the web identity token");
    }

    private InvalidSettingException invalid(String name, String value, String problem, String remedy) {
        return new InvalidSettingException(namePrefix + name, value, problem, remedy);
    }
}
