package io.canvass.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.spring.config.ConfigChangedEvent;
import io.canvass.spring.config.LiveProperties;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Stored files are ordered, activated and merged as files on disk are. */
@CanvassTest
@Timeout(300)
@Tag("full")
@ExtendWith(OutputCaptureExtension.class)
class ConfigDocumentsIT {
    private static final String ON_PROFILE = "\n---\nspring.config.activate.on-profile: ";

    private final String prefix = UUID.randomUUID() + "/";
    private final CanvassClient client;

    @TempDir
    private Path folder;

    ConfigDocumentsIT(CanvassServer server) {
        client = server.client();
    }

    @ConfigurationProperties("shop")
    static class Shop {
        private final Map<String, String> rules = new LinkedHashMap<>();

        Map<String, String> getRules() {
            return rules;
        }
    }

    @EnableConfigurationProperties(Shop.class)
    static class App {
        final BlockingQueue<ConfigChangedEvent> events = new LinkedBlockingQueue<>();

        @EventListener
        void changed(ConfigChangedEvent event) {
            events.add(event);
        }
    }

    private ConfigurableApplicationContext start(String imports, String... lines) throws IOException {
        Files.writeString(folder.resolve("application.properties"),
                "spring.config.import=" + imports.replace("canvass:", "canvass:" + prefix) + "\n" + String.join("\n", lines));
        return Applications.start(App.class, "spring.config.location=" + folder + "/", "spring.profiles.active=prod");
    }

    private Set<String> change(ApplicationContext app, String text) throws InterruptedException {
        client.put(prefix + "a.yaml", text);
        return app.getBean(App.class).events.take().properties();
    }

    private static void assertRules(ApplicationContext app, String expected) {
        assertThat(app.getBean(Shop.class).getRules()).hasToString(expected);
        assertThat(app.getBean(LiveProperties.class).get(Shop.class).getRules()).hasToString(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"application.yaml", "{application}.yaml", "application/", "{application}/"})
    void aLaterImportOutranksTheStore(String location) throws Exception {
        client.transaction().put(prefix + "application.yaml", "password: store").put(prefix + "application/password", "store").commit();
        Files.writeString(Files.createDirectory(folder.resolve("secrets")).resolve("password"), "mounted");
        String secrets = "configtree:" + folder + "/secrets/";
        try (var later = start("canvass:" + location + "," + secrets); var earlier = start(secrets + ",canvass:" + location)) {
            assertThat(later.getEnvironment().getProperty("password")).isEqualTo("mounted");
            assertThat(earlier.getEnvironment().getProperty("password")).isEqualTo("store");
        }
    }

    @Test
    void theFileOfAProfileOutranksALaterImport() throws Exception {
        Stream.of("a", "a-prod", "b").forEach(name -> client.put(prefix + name + ".yaml", "shop.rules.x: " + name));
        try (var app = start("canvass:a.yaml,canvass:b.yaml")) {
            assertRules(app, "{x=a-prod}");
        }
    }

    @Test
    void aProfileThatIsAddedAfterTheLocalFilesHasItsFileToo() {
        Stream.of("a", "a-late").forEach(name -> client.put(prefix + name + ".yaml", "shop.rules.x: " + name));
        new ApplicationContextRunner().withPropertyValues("spring.config.import=canvass:" + prefix + "a.yaml", "canvass.timeout=60s")
                .withInitializer(new ConfigDataApplicationContextInitializer())
                .withInitializer(context -> context.getEnvironment().addActiveProfile("late"))
                .withUserConfiguration(App.class, Applications.Starter.class)
                .run(context -> assertRules(context, "{x=a-late}"));
    }

    @Test
    void aMapWhoseKeysAreNumbersIsMerged() throws Exception {
        client.put(prefix + "a.yaml", "shop.rules: {0: a, 50: b}" + ON_PROFILE + "prod\nshop.rules: {0: c}");
        try (var app = start("canvass:a.yaml")) {
            assertRules(app, "{0=c, 50=b}");
        }
    }

    @Test
    void aMapFollowsTheOrderOfItsFile() throws Exception {
        client.put(prefix + "a.yaml", "shop.rules: {all: a}");
        try (var app = start("canvass:a.yaml")) {
            assertThat(change(app, "shop.rules: {admin: b, all: a}")).containsOnly("shop.rules.admin");
            assertRules(app, "{admin=b, all=a}");
            assertThat(change(app, "shop.rules: {all: a, admin: b}")).containsOnly("shop.rules.admin", "shop.rules.all");
            assertRules(app, "{all=a, admin=b}");
        }
    }

    @Test
    void aNewEmptyDocumentHidesNoOther() throws Exception {
        client.put(prefix + "b.yaml", "shop.rules.x: b");
        try (var app = start("optional:canvass:a.yaml,canvass:b.yaml")) {
            client.put(prefix + "b.yaml", "{}\n---\nshop.rules.x: b");
            change(app, "shop.rules.z: a");
            assertRules(app, "{x=b, z=a}");
        }
    }

    @Test
    void aConditionFollowsItsPlaceholder() throws Exception {
        client.put(prefix + "b.yaml", "shop.rules.x: off-duty" + ON_PROFILE + "${which:prod}\nshop.rules.x: active");
        try (var app = start("optional:canvass:a.yaml,canvass:b.yaml")) {
            assertRules(app, "{x=active}");
            change(app, "which: dev");
            assertRules(app, "{x=off-duty}");
        }
    }

    @Test
    void aConditionSeesTheFilesOfItsListButNotTheirLaterImports() throws Exception {
        Files.writeString(folder.resolve("near.yaml"), "near: prod\nspring.config.import: far.yaml");
        Files.writeString(folder.resolve("far.yaml"), "far: prod");
        String text = "a: b" + ON_PROFILE + "${near:dev}\nshop.rules.near: x" + ON_PROFILE + "${far:dev}\nshop.rules.far: x";
        client.put(prefix + "a.yaml", text);
        try (var app = start("near.yaml,canvass:a.yaml")) {
            assertRules(app, "{near=x}");
            change(app, text.replace(": x", ": z"));
            assertRules(app, "{near=z}");
        }
    }

    @Test
    void aStoredValueThatALocalConditionDoesNotSeeIsNamed(CapturedOutput log) throws Exception {
        client.put(prefix + "a.yaml", "region: eu");
        Files.writeString(folder.resolve("application-prod.properties"), "spring.config.activate.on-profile=${region}");
        start("canvass:a.yaml", "region=us").close();
        assertThat(log).containsPattern("WARN.*a.yaml has the property region");
    }

    @ParameterizedTest
    @ValueSource(strings = {"on-profile: a & b | c", "on-cloud-platform: moon"})
    void anInvalidConditionIsRefusedWithItsFile(String condition) {
        client.put(prefix + "a.yaml", "spring.config.activate." + condition);
        assertThatThrownBy(() -> start("canvass:a.yaml").close()).hasMessageContainingAll("a.yaml", "spring.config.activate");
    }

    @Test
    void aStoredProfileIsRefusedAndBringsBackNoOldRevision() throws Exception {
        client.put(prefix + "a.yaml", "size: 1");
        try (var app = start("canvass:a.yaml")) {
            client.put(prefix + "a.yaml", "size: 2\nspring.profiles.include: eu");
            StoredFolder.awaitStale(app, "has spring.profiles.include", "local file");
            assertThat(app.getEnvironment().getProperty("size")).isEqualTo("1");
        }
        assertThatThrownBy(() -> start("canvass:a.yaml").close()).hasMessageContaining("has spring.profiles.include");
        try (var app = start("canvass:a.yaml", "canvass.config.start-from-history=true")) {
            assertThat(app.getEnvironment().getProperty("size")).isEqualTo("1");
        }
    }

    @Test
    void aValueThatIsNeededBeforeTheProfilesIsNamed(CapturedOutput log) throws Exception {
        client.put(prefix + "a.yaml", "region: eu");
        start("canvass:a.yaml", "spring.profiles.include=${region:us}").close();
        assertThat(log).containsPattern("WARN.*a.yaml has the property region");
    }

    @Test
    void aChangeThatALocalConditionDoesNotFollowIsNamed(CapturedOutput log) throws Exception {
        Files.writeString(folder.resolve("application-prod.properties"), "spring.config.activate.on-profile=${region:us}");
        try (var app = start("optional:canvass:a.yaml")) {
            change(app, "region: prod\nsize: 1");
            assertThat(log).containsPattern("WARN.*a.yaml has changed region").doesNotContain("has changed size");
        }
    }

    @Test
    void aFileMayHaveAThousandDocuments() throws Exception {
        String text = IntStream.rangeClosed(1, 1000).mapToObj(i -> ON_PROFILE + "prod\nshop.rules.x: " + i).collect(Collectors.joining());
        try (var app = start("optional:canvass:a.yaml")) {
            change(app, text);
            assertRules(app, "{x=1000}");
        }
        client.put(prefix + "b.yaml", text + ON_PROFILE + "prod");
        assertThatThrownBy(() -> start("canvass:b.yaml").close()).hasMessageContaining("more than 1000 documents");
    }
}
