package io.canvass.spring.config;

import java.security.KeyPair;
import java.security.PrivateKey;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.ResourceLoader;
import org.springframework.security.crypto.codec.Utf8;
import org.springframework.security.crypto.encrypt.Encryptors;
import org.springframework.security.crypto.encrypt.KeyStoreKeyFactory;
import org.springframework.security.crypto.encrypt.RsaAlgorithm;
import org.springframework.security.crypto.encrypt.RsaSecretEncryptor;

/**
 * Decrypts values as Config Server does, with its {@code encrypt.*} settings. A key is loaded only when a value needs
 * it, because an application may use these names for something else. Not thread-safe.
 *
 * <p>A private key in {@code encrypt.key} may have either PEM form. Config Server reads only the one that {@code
 * openssl rsa -traditional} writes.
 */
final class Decryptor {
    private static final String DEFAULT_SALT = "deadbeef";
    private static final Pattern OPTION = Pattern.compile("\\G\\{([^{}:]*)(?::([^}]*))?}");
    /** The initialization vector and at least one block. The library would decrypt the vector alone to "". */
    private static final Pattern OF_SHARED_KEY = Pattern.compile("\\p{XDigit}{64,}");
    private static final Pattern PEM = Pattern.compile("(-----BEGIN [A-Z ]*PRIVATE KEY-----)([^-]*)(-----END[A-Z -]*)");

    private final Map<String, String> settings = new HashMap<>();
    private final Map<List<String>, UnaryOperator<String>> keys = new HashMap<>();
    private final ResourceLoader resources = new DefaultResourceLoader();

    Decryptor(Binder binder) {
        Stream.of("key", "salt", "key-store.location", "key-store.password", "key-store.alias", "key-store.secret",
                "key-store.type", "rsa.algorithm", "rsa.salt", "rsa.strong")
                .forEach(name -> binder.bind("encrypt." + name, String.class).ifBound(set -> settings.put(name, set)));
        settings.values().removeIf(String::isBlank);
    }

    boolean hasKey() {
        return settings.containsKey("key") || settings.containsKey("key-store.location");
    }

    /**
     * @param text what follows {@code {cipher}}
     * @throws IllegalArgumentException with a message that quotes neither a key nor a value
     */
    String decrypt(String text) {
        Map<String, String> options = new HashMap<>();
        int start = 0;
        for (Matcher option = OPTION.matcher(text); option.find(); start = option.end()) {
            options.put(option.group(1), Objects.requireNonNullElse(option.group(2), ""));
        }
        String encrypted = text.substring(start).strip();
        UnaryOperator<String> key = key(options, encrypted);
        try {
            return key.apply(encrypted);
        } catch (RuntimeException e) {
            throw mismatch();
        }
    }

    private static IllegalArgumentException mismatch() {
        return new IllegalArgumentException("It is damaged, or was made with another key or other encrypt.* settings."
                + " Correct them, or encrypt the secret again");
    }

    private UnaryOperator<String> key(Map<String, String> options, String encrypted) {
        if (settings.containsKey("key-store.location")) {
            String alias = options.getOrDefault("key", setting("key-store.alias"));
            String secret = options.getOrDefault(
                    "secret", settings.getOrDefault("key-store.secret", setting("key-store.password")));
            return load(List.of(alias, secret), "encrypt.key-store.* and encrypt.rsa.*", () -> stored(alias, secret));
        }
        // The value decides, because Config Server takes a private key in PKCS #8 for a shared key.
        if (OF_SHARED_KEY.matcher(encrypted).matches()) {
            return load(List.of("shared"), "encrypt.salt, which must be hexadecimal", this::shared);
        }
        if (!setting("key").contains("-----BEGIN")) {
            throw mismatch();
        }
        return load(List.of("pem"), "encrypt.key, which must be a private RSA key without a password", this::pem);
    }

    private String setting(String name) {
        return settings.getOrDefault(name, "");
    }

    private UnaryOperator<String> load(List<String> name, String suspects, Supplier<UnaryOperator<String>> loader) {
        return keys.computeIfAbsent(name, absent -> {
            try {
                return loader.get();
            } catch (RuntimeException | LinkageError e) {
                throw new IllegalArgumentException("Its key cannot be loaded ("
                        + NestedExceptionUtils.getMostSpecificCause(e).getClass().getSimpleName() + "). Check "
                        + suspects);
            }
        });
    }

    // Config Server's format. The replacements derive another key.
    @SuppressWarnings("deprecation")
    private UnaryOperator<String> shared() {
        return Encryptors.text(setting("key"), settings.getOrDefault("salt", DEFAULT_SALT))::decrypt;
    }

    /** Spring Security's own parser needs Bouncy Castle. As in Config Server, {@code encrypt.rsa.*} does not apply. */
    private UnaryOperator<String> pem() {
        // A key in a properties file or a variable has often lost its line breaks.
        String lines = PEM.matcher(setting("key")).replaceFirst(
                key -> "$1\n" + Matcher.quoteReplacement(key.group(2).replaceAll("\\s|\\\\n", "")) + "\n$3");
        PrivateKey key = Objects.requireNonNull(PemContent.of(lines)).getPrivateKey();
        return rsa(new RsaSecretEncryptor(new KeyPair(null, key)));
    }

    private UnaryOperator<String> stored(String alias, String secret) {
        KeyPair pair = new KeyStoreKeyFactory(resources.getResource(setting("key-store.location")),
                setting("key-store.password").toCharArray(), settings.getOrDefault("key-store.type", "jks"))
                .getKeyPair(alias, secret.toCharArray());
        String algorithm = settings.getOrDefault("rsa.algorithm", "default").strip().toUpperCase(Locale.ROOT);
        Boolean strong = DefaultConversionService.getSharedInstance().convert(setting("rsa.strong"), Boolean.class);
        return rsa(new RsaSecretEncryptor(pair, RsaAlgorithm.valueOf(algorithm),
                settings.getOrDefault("rsa.salt", DEFAULT_SALT), Boolean.TRUE.equals(strong)));
    }

    /** Decodes strictly, because a wrong salt sometimes gives random bytes and no error. */
    private static UnaryOperator<String> rsa(RsaSecretEncryptor key) {
        if (!key.canDecrypt()) {
            throw new NoSuchElementException();
        }
        return text -> Utf8.decode(key.decrypt(Base64.getDecoder().decode(text)));
    }
}
