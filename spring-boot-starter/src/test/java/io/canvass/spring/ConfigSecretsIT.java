package io.canvass.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.canvass.spring.config.LiveProperties;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

import static io.canvass.spring.StoredFolder.awaitStale;
import static io.canvass.spring.StoredFolder.health;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Encrypted values, with Spring Cloud on the class path. */
@CanvassTest
@Timeout(300)
@Tag("gate")
@ExtendWith(OutputCaptureExtension.class)
class ConfigSecretsIT {
    private static final String KEY = "encrypt.key=right";
    private static final String NOT_BY_CLOUD = "spring.cloud.decrypt-environment-post-processor.enabled=false";

    private final StoredFolder folder;

    ConfigSecretsIT(CanvassServer server) {
        folder = new StoredFolder(server);
    }

    record Partner(String url, String password) {}

    @ConfigurationProperties("shop")
    record Shop(String password, List<Partner> partners, List<Integer> pins) {}

    @EnableConfigurationProperties(Shop.class)
    static class App {}

    private static String cipher(String key, String text) {
        return "'{cipher}" + new EncryptorFactory().create(key).encrypt(text) + "'";
    }

    private static Shop shop(ConfigurableApplicationContext app) {
        return app.getBean(LiveProperties.class).get(Shop.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"right", "the key of development"})
    void aProfileReplacesEncryptedValuesAndWholeLists(String key) {
        folder.put("shop.yml", "shop.partners: [{url: dev, password: @}, {url: mock, password: @}]\nshop.password: @"
                .replace("@", cipher(key, "one")) + "\nlocal: " + cipher(key, "one"));
        folder.put("shop-prod.yml", "shop.partners: [{url: prod, password: two}]\nshop.password: two");
        try (var app = folder.start(App.class, KEY, "local=argument")) {
            assertThat(shop(app).partners()).containsExactly(new Partner("prod", "two"));
            folder.change(app, "shop-prod.yml",
                    "shop.partners: [{url: new, password: @}]\nshop.password: @".replace("@", cipher("right", "3")));
            assertThat(shop(app).partners()).containsExactly(new Partner("new", "3"));
            assertThat(health(app)).startsWith("UP");
        }
    }

    @Test
    void aSecretIsRotatedAndWrittenNowhere(@TempDir Path copies, CapturedOutput log) throws IOException {
        String fallback = "canvass.config.fallback-dir=" + copies;
        folder.put("shop.yml", "shop.password: " + cipher("right", "hunter1"));
        try (var app = folder.start(App.class, KEY, fallback)) {
            assertThat(shop(app).password()).isEqualTo("hunter1");
            folder.change(app, "shop.yml", "shop.password: " + cipher("right", "hunter2"));
            assertThat(shop(app).password()).isEqualTo("hunter2");
            folder.put("shop.yml", "shop.pins: " + cipher("right", "1, hunter3"));
            awaitStale(app, "shop.pins");
            assertThat(health(app)).doesNotContain("hunter");
        }
        assertThatThrownBy(() -> folder.start(App.class, KEY).close()).hasStackTraceContaining("shop.pins");
        folder.client.deletePrefix(folder.prefix);
        try (var app = folder.start(App.class, KEY, fallback)) {
            assertThat(shop(app).password()).isEqualTo("hunter2");
        }
        try (Stream<Path> files = Files.list(copies)) {
            assertThat(files).isNotEmpty().allSatisfy(file -> assertThat(file).content().doesNotContain("hunter"));
        }
        assertThat(log).contains("APPLICATION FAILED TO START").doesNotContain("hunter");
    }

    @Test
    void aValueOfAnotherKeyIsInvalid(CapturedOutput log) {
        folder.put("shop.yml", "shop.password: " + cipher("right", "one"));
        folder.put("shop-prod.yml", "tenants: {2: plain}");
        try (var app = folder.start(App.class, KEY)) {
            for (String name : List.of("shop.password", "list[0].password", "tenants[1]")) {
                folder.put("shop.yml", "color: blue\n" + name + ": " + cipher("wrong", "two"));
                awaitStale(app, "shop.yml", "cannot be decrypted: " + name);
                assertThat(log).contains("cannot be decrypted: " + name);
                assertThat(shop(app).password()).isEqualTo("one");
                assertThat(app.getEnvironment().getProperty("color")).isNull();
            }
            assertThatThrownBy(() -> folder.start(App.class, KEY, NOT_BY_CLOUD, "canvass.config.decrypt=true").close())
                    .hasMessageContaining("cannot be decrypted: tenants[1]");
            try (var lenient = folder.start(App.class, KEY, "encrypt.fail-on-error=false")) {
                awaitStale(lenient, "cannot be decrypted: tenants[1]");
            }
            folder.change(app, "shop.yml", "shop.password: " + cipher("right", "two"));
            assertThat(shop(app).password()).isEqualTo("two");
        }
    }

    @Test
    void withoutAKeyTheLogAndTheHealthSaySo(CapturedOutput log) {
        folder.put("shop.yml", "shop.password: '{cipher}abcd'");
        try (var app = folder.start(App.class, NOT_BY_CLOUD, KEY, "canvass.config.decrypt=false")) {
            assertThat(shop(app).password()).isEqualTo("{cipher}abcd");
            assertThat(health(app)).startsWith("UP");
        }
        try (var app = folder.start(App.class, NOT_BY_CLOUD, "canvass.config.decrypt=true")) {
            folder.change(app, "application.yml", "color: blue");
            awaitStale(app, "shop.password", "encrypt.key");
            assertThat(log).containsOnlyOnce("cannot be decrypted: shop.password");
            folder.change(app, "shop.yml", "shop.password: plain");
            assertThat(health(app)).startsWith("UP");
        }
    }

    @Import(App.class)
    static class OwnDecryptor {
        @Bean
        static BeanFactoryPostProcessor decryptor(ConfigurableEnvironment environment) {
            String name = "shop.partners[0].password";
            return beans -> environment.getPropertySources().addFirst(new MapPropertySource("own", Map.of(
                    "shop.partners[0].url", environment.getRequiredProperty("shop.partners[0].url"),
                    name, environment.getRequiredProperty(name).replace("{cipher}", ""))));
        }
    }

    @ParameterizedTest
    @CsvSource({"encrypt.key=,shop.yml", KEY + ",shop-prod.yml"})
    void anApplicationsOwnDecryptorWorksAndItsCopyHidesNoChange(String key, String file) {
        folder.put("shop.yml", "shop.partners: [{url: old, password: '{cipher}own'}]");
        try (var app = folder.start(OwnDecryptor.class, key, NOT_BY_CLOUD, "canvass.config.decrypt=true")) {
            assertThat(shop(app).partners()).containsExactly(new Partner("old", "own"));
            folder.change(app, "application.yml", "color: blue");
            assertThat(health(app)).startsWith("UP");
            folder.put(file, "shop.partners: [{url: new, password: '{cipher}own'}]");
            awaitStale(app, "shop.partners[0].password", "Restart");
        }
    }
}
