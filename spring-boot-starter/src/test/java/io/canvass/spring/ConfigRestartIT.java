package io.canvass.spring;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.security.crypto.encrypt.Encryptors;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** An instance that starts while the running ones refuse the current revision gets the values that they have kept. */
@CanvassTest
@Timeout(300)
@Tag("full")
class ConfigRestartIT {
    private static final String DAMAGED =
            "password: '{cipher}abababababababababababababababababababababababababababababababab'";

    private final StoredFolder folder;

    @TempDir
    private Path copies;

    ConfigRestartIT(CanvassServer server) {
        folder = new StoredFolder(server);
    }

    @ConfigurationProperties("shop")
    record Shop(String color, @DefaultValue("1") int limit) {
        Shop {
            Assert.isTrue(limit <= 1000, "Too many");
        }
    }

    @EnableConfigurationProperties(Shop.class)
    @ImportAutoConfiguration(RefreshAutoConfiguration.class)
    static class App {
        @Bean
        @RefreshScope
        List<Integer> sizes(@Value("${size:1}") int size) {
            return List.of(size);
        }
    }

    private ConfigurableApplicationContext start(String setting) {
        return folder.start(App.class, setting, "encrypt.key=key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop.limit: 7o", "shop.limit: 1001", "size: 7o", "logging.level.shop: lound", DAMAGED})
    void aRestartUsesTheCopyOrWithASettingTheHistory(String mistake) {
        String withCopy = "canvass.config.fallback-dir=" + copies;
        folder.put("shop.yml", "shop.color: grey");
        try (var running = start(withCopy)) {
            folder.change(running, "shop.yml", "shop.color: green");
            folder.put("shop.yml", "shop.color: pink\n" + mistake);
            folder.put("shop.yml", "shop.color: red\n" + mistake);
            StoredFolder.awaitStale(running, "is not valid");
        }
        assertThatThrownBy(() -> start("without=both").close()).isInstanceOf(RuntimeException.class);
        try (var fromHistory = start("canvass.config.start-from-history=true"); var fromCopy = start(withCopy)) {
            assertThat(fromHistory.getBean(Shop.class).color()).isEqualTo("green");
            assertThat(fromCopy.getBean(Shop.class).color()).isEqualTo("green");
            StoredFolder.awaitStale(fromHistory, "from the history");
            StoredFolder.awaitStale(fromCopy, "from the fallback copy");

            folder.change(fromCopy, "shop.yml", "shop.color: blue");
            assertThat(StoredFolder.health(fromCopy)).startsWith("UP");
        }
        folder.put("shop.yml", "shop.color: newer than the copy");
        try (var app = start(withCopy)) {
            assertThat(app.getBean(Shop.class).color()).isEqualTo("newer than the copy");
        }
    }

    /** Only the complete environment shows whether a value stays encrypted. */
    @Test
    @SuppressWarnings("deprecation")
    void withoutSpringCloudsDecryptorOnlyAValueThatNothingDecryptsIsAReasonToGoBack() {
        String secret = "token: '{cipher}" + Encryptors.text("key", "deadbeef").encrypt("a") + "'\n";
        String[] settings = {"canvass.config.fallback-dir=" + copies, "encrypt.key=key", "canvass.config.decrypt=true",
            "spring.cloud.decrypt-environment-post-processor.enabled=false"};
        folder.put("shop.yml", "shop.color: grey");
        try (var app = folder.start(App.class, settings)) {
            folder.change(app, "shop.yml", secret + "shop.color: green\n---\nshop.limit: 2");
        }

        folder.put("shop.yml", secret + "shop.color: red\n" + DAMAGED);
        try (var app = folder.start(App.class, settings)) {
            assertThat(app.getBean(Shop.class)).isEqualTo(new Shop("green", 2));
            StoredFolder.awaitStale(app, "from the fallback copy");
        }
        try (var app = folder.start(OwnDecryptor.class, settings)) {
            assertThat(app.getBean(Shop.class).color()).isEqualTo("red");
        }
    }

    @Import(App.class)
    static class OwnDecryptor {
        @Bean
        static BeanFactoryPostProcessor decryptor(ConfigurableEnvironment environment) {
            return beans -> environment.getPropertySources()
                    .addFirst(new MapPropertySource("own", Map.of("password", "plain")));
        }
    }

    @Test
    void aDamagedSecretThatAnotherSourceOutranksIsNoReasonToGoBack() {
        folder.put("shop.yml", "shop.color: grey");
        folder.put("shop.yml", "shop.color: green\n" + DAMAGED);
        try (var app = folder.start(App.class, "canvass.config.start-from-history=true", "encrypt.key=key",
                "spring.cloud.decrypt-environment-post-processor.enabled=false", "canvass.config.decrypt=true",
                "password=local")) {
            assertThat(app.getBean(Shop.class).color()).isEqualTo("green");
        }
    }

    /** Decrypts before Spring Cloud does. */
    @Order(0)
    static final class EarlyDecryptor implements EnvironmentPostProcessor {
        @Override
        public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
            if (environment.getProperty("password", "").startsWith("{cipher}")) {
                environment.getPropertySources().addFirst(new MapPropertySource("own", Map.of("password", "plain")));
            }
        }
    }

    @Test
    void theFirstValueForAnOwnDecryptorIsNoReasonToGoBack(@TempDir Path classes) throws IOException {
        String withCopy = "canvass.config.fallback-dir=" + copies;
        folder.put("shop.yml", "shop.color: grey");
        try (var app = start(withCopy)) {
            folder.change(app, "shop.yml", "shop.color: green");
        }
        folder.put("shop.yml", "shop.color: red\n" + DAMAGED);
        Files.writeString(Files.createDirectory(classes.resolve("META-INF")).resolve("spring.factories"),
                EnvironmentPostProcessor.class.getName() + "=" + EarlyDecryptor.class.getName());
        try (var loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
                var app = new SpringApplicationBuilder(App.class, Applications.Starter.class)
                        .resourceLoader(new DefaultResourceLoader(loader))
                        .properties(folder.settings(withCopy, "encrypt.key=key", "canvass.timeout=60s")).run()) {
            assertThat(app.getBean(Shop.class).color()).isEqualTo("red");
            assertThat(app.getEnvironment().getProperty("password")).isEqualTo("plain");
        }
    }
}
