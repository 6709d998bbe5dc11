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
import org.apache.commons.logging.LogFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

import static io.canvass.spring.StoredFolder.awaitStale;
import static io.canvass.spring.StoredFolder.health;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** Encrypted values, with Spring Cloud on the class path. */
@CanvassTest
@Timeout(300)
@Tag("full")
@ExtendWith(OutputCaptureExtension.class)
class ConfigSecretsIT {
    private static final String KEY = "encrypt.key=right";
    private static final String NOT_BY_CLOUD = "spring.cloud.decrypt-environment-post-processor.enabled=false";
    private static final String BY_STARTER = "canvass.config.decrypt=true";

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
            folder.change(app, "shop.yml", "shop.password: " + cipher("right", "two"));
            assertThat(shop(app).password()).isEqualTo("two");
        }
    }

    static Stream<Arguments> valuesThatNobodyMeant() {
        String good = cipher("right", "hunter1");
        return Stream.of(
                arguments("shop.yml", good, "encrypt.key=", "Set encrypt.key"),
                arguments("shop.yml", good, "encrypt.key=wrong", "encrypt the secret again"),
                arguments("shop.properties", good, KEY, "Remove the quotes"),
                arguments("shop.properties", good.replace('\'', '"'), KEY, "Remove the quotes"),
                arguments("shop.yml", cipher("right", "ab${hunter2:ef}gh"), KEY, "Choose a secret without it"));
    }

    @ParameterizedTest
    @MethodSource("valuesThatNobodyMeant")
    void aValueThatNobodyMeantStopsTheStart(String file, String value, String key, String remedy, CapturedOutput log) {
        folder.put(file, "shop.password: " + value);
        for (String setting : List.of("with=cloud", NOT_BY_CLOUD, "encrypt.fail-on-error=false")) {
            assertThatThrownBy(() -> folder.start(App.class, key, BY_STARTER, setting).close())
                    .isInstanceOf(RuntimeException.class);
            assertThat(log.getAll().substring(log.getAll().lastIndexOf("APPLICATION FAILED TO START")))
                    .as(setting).contains("shop.password", remedy);
        }
        assertThat(log.getAll().split("APPLICATION FAILED TO START", -1)).hasSize(4);
        assertThat(log).doesNotContain("hunter");
        try (var app = folder.start(App.class, key, BY_STARTER, NOT_BY_CLOUD, "shop.password=local")) {
            assertThat(shop(app).password()).isEqualTo("local");
        }
    }

    @ParameterizedTest
    @MethodSource("valuesThatNobodyMeant")
    void aRunningApplicationRefusesAValueThatNobodyMeant(String file, String value, String key, String remedy) {
        folder.put(file, "shop.password: plain");
        try (var app = folder.start(App.class, key, NOT_BY_CLOUD, BY_STARTER)) {
            folder.put(file, "shop.password: " + value);
            awaitStale(app, "cannot be decrypted: shop.password", remedy);
            assertThat(shop(app).password()).isEqualTo("plain");
        }
    }

    @Test
    void aSecretMayHaveTheCharactersOfAPlaceholder() {
        folder.put("shop.yml", "shop.password: " + cipher("right", "a$b{c}d${e"));
        try (var app = folder.start(App.class, KEY)) {
            assertThat(shop(app).password()).isEqualTo("a$b{c}d${e");
        }
    }

    /** The second form is that of a shared key, as with another salt. */
    @ParameterizedTest
    @CsvSource({KEY + ",own:", KEY + ",0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcde", "a=b,own:"})
    void anApplicationThatDecryptsAtEachUseMustSaySoAndGetsChanges(String key, String form) {
        folder.put("shop.yml", "shop.password: '{cipher}" + form + "1'");
        assertThatThrownBy(() -> folder.start(App.class, key, NOT_BY_CLOUD).close())
                .hasMessageContainingAll("shop.password", "canvass.config.decrypt=false");
        try (var app = folder.start(App.class, key, NOT_BY_CLOUD, "canvass.config.decrypt=false")) {
            assertThat(shop(app).password()).isEqualTo("{cipher}" + form + "1");
            assertThat(health(app)).startsWith("UP");
            folder.change(app, "shop.yml", "shop.password: '{cipher}" + form + "2'");
            assertThat(shop(app).password()).isEqualTo("{cipher}" + form + "2");
        }
    }

    static class NumberField {
        @Value("${secret}")
        int pin;
    }

    record NumberList(@Value("${secret}") List<Integer> pins) {}

    @Import(PropertyPlaceholderAutoConfiguration.class)
    record Text(@Value("${secret}") String text) {}

    static class AsksForANumber {
        AsksForANumber(ConfigurableEnvironment environment) {
            environment.getRequiredProperty("secret", Integer.class);
        }
    }

    record Library(@Value("${secret}") String password) {
        Library {
            throw new IllegalArgumentException("No driver accepts db://shop:" + password + "@host");
        }
    }

    static Stream<Arguments> failures() {
        return Stream.of(
                arguments(NumberField.class, "hunter1", "field 'pin'"),
                arguments(NumberList.class, "1, hunter2", "NumberList, at its constructor parameter 0"),
                arguments(AsksForANumber.class, "hun ter3", "AsksForANumber"),
                arguments(Text.class, "#{hunter5}", "Property or field '******' cannot be found"),
                arguments(Library.class, "hunter6.*", "No driver accepts db://shop:******@host"));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aFailedStartNamesItsCauseButNoSecret(Class<?> bean, String secret, String cause, CapturedOutput log) {
        folder.put("shop.yml", "secret: " + cipher("right", secret));
        assertThatThrownBy(() -> folder.start(bean, KEY, "debug=true").close()).isInstanceOf(BeansException.class);
        assertThat(log).contains("APPLICATION FAILED TO START", cause).doesNotContain("hunter");
        assertThat(LogFactory.getLog(AnnotationConfigApplicationContext.class).isWarnEnabled()).isTrue();
    }

    record NeedsABean(Partner partner) {}

    @Test
    void aFailureWithoutASecretKeepsSpringBootsReport(CapturedOutput log) {
        folder.put("shop.yml", "url: " + cipher("right", "db://canvass/spring") + "\nuser: " + cipher("right", "io"));
        folder.start(App.class, KEY).close();
        assertThat(LogFactory.getLog(AnnotationConfigApplicationContext.class).isWarnEnabled()).isTrue();
        assertThatThrownBy(() -> folder.start(NeedsABean.class, KEY).close()).isInstanceOf(BeansException.class);
        assertThat(log).contains("Consider defining a bean of type 'io.canvass.spring.ConfigSecretsIT$Partner'");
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
        try (var app = folder.start(OwnDecryptor.class, key, NOT_BY_CLOUD, BY_STARTER)) {
            assertThat(shop(app).partners()).containsExactly(new Partner("old", "own"));
            folder.change(app, "application.yml", "color: blue");
            assertThat(health(app)).startsWith("UP");
            folder.put(file, "shop.partners: [{url: new, password: '{cipher}own'}]");
            awaitStale(app, "shop.partners[0].password", "Restart");
        }
    }
}
