package io.canvass.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import io.canvass.client.CanvassClient;
import io.canvass.client.Transaction;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The import of a folder, and the warnings of the imports that read it in another way. */
@CanvassTest
@Timeout(300)
@Tag("full")
@ExtendWith(OutputCaptureExtension.class)
class ConfigFolderIT {
    private final String prefix = UUID.randomUUID() + "/";
    private final CanvassClient client;

    ConfigFolderIT(CanvassServer server) {
        client = server.client();
    }

    static class App {}

    private ConfigurableApplicationContext start(String imports) {
        return Applications.start(App.class, "spring.config.import=" + imports.replace("@", "canvass:" + prefix),
                "spring.application.name=shop", "spring.profiles.active=prod");
    }

    /** Config Server gives Spring Boot these same names and locations. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "shop|''|@*|@", "shop|prod,eu|@*|@", "mail,shop|eu,prod|@*|@", "shop|prod,eu|@*;@{application}/*|@;@shop/"})
    void allDocumentsHaveTheOrderThatSpringBootGivesThem(
            String names, String profiles, String imports, String locations, @TempDir Path disk) throws IOException {
        storeEveryFile(disk);
        ConfigurableEnvironment boot = new StandardEnvironment();
        boot.getPropertySources().addFirst(new MapPropertySource("server", Map.of(
                "spring.config.name", "application," + names, "spring.profiles.active", profiles,
                "spring.config.location", locations.replace("@", disk + "/"))));
        ConfigDataEnvironmentPostProcessor.applyTo(boot);
        try (var app = Applications.start(App.class, "spring.cloud.config.name=" + names,
                "spring.config.import=" + imports.replace("@", "canvass:" + prefix),
                "spring.profiles.active=" + profiles)) {
            assertThat(documents(app.getEnvironment())).hasSizeGreaterThan(11).isEqualTo(documents(boot));
        }
    }

    private void storeEveryFile(Path disk) throws IOException {
        Files.createDirectory(disk.resolve("shop"));
        Transaction transaction = client.transaction();
        for (String name : List.of("application", "shop", "mail", "shop/application", "shop/shop")) {
            for (String profile : List.of("", "-default", "-prod", "-eu")) {
                for (String extension : List.of(".yml", ".yaml", ".properties", ".yml.bak")) {
                    String file = name + profile + extension;
                    String text = "document: " + file + (extension.equals(".properties") ? "\n#" : "\n")
                            + "---\nspring.config.activate.on-profile: eu\ndocument: second of " + file;
                    Files.writeString(disk.resolve(file), text);
                    transaction.put(prefix + file, text);
                }
            }
        }
        transaction.commit();
    }

    private static List<String> documents(ConfigurableEnvironment environment) {
        List<String> found = new ArrayList<>();
        environment.getPropertySources().stream().filter(source -> !source.getName().equals("configurationProperties"))
                .filter(source -> source.containsProperty("document"))
                .forEach(source -> found.add(String.valueOf(source.getProperty("document"))));
        return found;
    }

    @Test
    void aRenamedFileIsFollowedAndARemovedOneIsNamed(CapturedOutput log) {
        assertThatThrownBy(() -> start("@*").close()).hasMessageContaining("was not found");
        client.transaction().put(prefix + "application.yml", "a: shared").put(prefix + "shop.yml", "a: 1").commit();
        try (var app = start("@*")) {
            client.transaction().delete(prefix + "shop.yml").put(prefix + "shop.yaml", "a: 2").commit();
            await().atMost(Duration.ofMinutes(1)).until(() -> "2".equals(app.getEnvironment().getProperty("a")));
            client.delete(prefix + "shop.yaml");
            await().atMost(Duration.ofMinutes(1)).untilAsserted(
                    () -> assertThat(log).containsPattern("WARN.*has removed or emptied .*/shop.yaml"));
            assertThat(app.getEnvironment().getProperty("a")).isEqualTo("shared");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "@{application}.yml|application-prod.yml|dev|give other values for [db-url]",
        "@{application}.yml|shop-prod.properties|dev|also read [",
        "@{application}.properties,@{application}.yml|shop.properties|dev|give other values",
        "@shop.yml|application.yml|dev|also read [",
        "@|application.yml|none|looks like a file",
        "@{application}.yml|shop-prod.yml|hunter2|''",
        "@{application}.yml|mail.properties|dev|''",
        "@application.yml;@shop.yml|application-prod.yml|hunter2|''",
        "@*|application-prod.yml|hunter2|''"})
    void otherImportsKeepTheirValuesAndWarnOnlyOfADifference(
            String imports, String file, String value, String warning, CapturedOutput log) {
        client.transaction().put(prefix + "shop.yml", "db-url: dev").put(prefix + file, "dbUrl: hunter2").commit();
        try (var app = start(imports)) {
            assertThat(app.getEnvironment().getProperty("db-url", "none")).isEqualTo(value);
            assertThat(log).contains(warning).doesNotContain("hunter2");
            assertThat(log.getAll().contains("Import canvass:" + prefix + "*")).isEqualTo(!warning.isEmpty());
        }
    }
}
