package io.canvass.spring.config;

import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.core.io.FileSystemResource;
import org.springframework.security.crypto.encrypt.KeyStoreKeyFactory;
import org.springframework.security.crypto.encrypt.RsaAlgorithm;
import org.springframework.security.crypto.encrypt.RsaSecretEncryptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class DecryptorTest {
    private static final String SECRET = " p\u00e4ss\n\u5bc6 ";

    private static Decryptor with(Map<String, String> settings) {
        MapConfigurationPropertySource source = new MapConfigurationPropertySource();
        settings.forEach((name, value) -> source.put("encrypt." + name, value));
        return new Decryptor(new Binder(source));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", SECRET})
    void aSharedKeyDecryptsOnlyItsOwnCompleteValues(String secret) {
        String text = new EncryptorFactory("cafe").create("key").encrypt(secret);
        Decryptor right = with(Map.of("key", "key", "salt", "cafe"));
        assertThat(List.of(text, "{key:any}" + text, text + "\n")).map(right::decrypt).containsOnly(secret);
        for (int length = 0; length < text.length(); length++) {
            String cut = text.substring(0, length);
            assertThatThrownBy(() -> right.decrypt(cut)).hasMessageContaining("damaged");
        }
        assertThatThrownBy(() -> with(Map.of("key", "key", "salt", "salt")).decrypt(text))
                .hasMessageContaining("encrypt.salt");
    }

    @Test
    void aPrivateKeyWorksInBothFormatsWithAnyLineEnds() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        KeyPair pair = generator.generateKeyPair();
        String text = new RsaSecretEncryptor(pair.getPublic()).encrypt(SECRET);
        byte[] pkcs8 = pair.getPrivate().getEncoded();
        // PKCS #8 puts 26 bytes before the key in PKCS #1.
        Map.of("PRIVATE KEY", pkcs8, "RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, 26, pkcs8.length))
                .forEach((type, key) -> {
                    String pem = String.join("\r\n", "-----BEGIN " + type + "-----",
                            Base64.getMimeEncoder().encodeToString(key), "-----END " + type + "-----", "");
                    for (String end : List.of("\r\n", "\n", "\n  ", "\r", " ", "", "\\n")) {
                        assertThat(with(Map.of("key", pem.replace("\r\n", end))).decrypt(text)).isEqualTo(SECRET);
                    }
                    assertThatThrownBy(() -> with(Map.of("key", pem.substring(0, 200))).decrypt(text))
                            .hasMessageContaining("private RSA key");
                });
    }

    @Test
    @Tag("full")
    void aKeyStoreHasTheOptionsOfConfigServerAndCanGetANewKey(@TempDir Path folder) throws Exception {
        Path store = folder.resolve("keys.p12");
        Decryptor keys = with(Map.of("key-store.location", store.toUri().toString(), "key-store.password", "hunter2",
                "key-store.alias", "old", "rsa.algorithm", "oaep", "rsa.salt", "pepper", "rsa.strong", "true"));
        for (String alias : List.of("old", "new")) {
            String option = alias.equals("old") ? "" : "{key:new}{secret:hunter2}";
            assertThatThrownBy(() -> keys.decrypt(option + "AQ"))
                    .hasMessageContaining("encrypt.key-store").hasMessageNotContaining("hunter2");
            assertThat(new ProcessBuilder(System.getProperty("java.home") + "/bin/keytool", "-genkeypair", "-keyalg",
                    "RSA", "-keysize", "2048", "-dname", "CN=a", "-alias", alias, "-keystore", store.toString(),
                    "-storepass", "hunter2").start().waitFor()).isZero();
            KeyPair pair = new KeyStoreKeyFactory(new FileSystemResource(store), "hunter2".toCharArray(), "pkcs12")
                    .getKeyPair(alias);
            String text = new RsaSecretEncryptor(pair, RsaAlgorithm.OAEP, "pepper", true).encrypt(SECRET);
            assertThat(keys.decrypt(option + text)).isEqualTo(SECRET);
        }
    }
}
