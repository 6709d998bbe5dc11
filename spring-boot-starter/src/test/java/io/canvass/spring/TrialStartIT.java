package io.canvass.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;

import io.canvass.client.CanvassClient;
import io.canvass.spring.config.LiveProperties;
import io.canvass.spring.discovery.DiscoveryAutoConfiguration;
import io.canvass.spring.lock.CanvassLockRegistry;
import io.canvass.spring.trials.Relay;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.security.crypto.encrypt.Encryptors;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Each trial runs in its own JVM, because it ends the process. */
@CanvassTest
@Timeout(300)
@Tag("full")
class TrialStartIT {
    private static final String TRIAL = "--canvass.trial=config=app/config/";
    private static final String PASSED = "0 The trial start passed.";
    private static final String FAILED = "1 The trial start failed.";

    @TempDir
    private Path home;

    @ConfigurationProperties("shop")
    record Shop(int limit) {}

    @Import(Applications.Starter.class)
    @ImportAutoConfiguration({
        DiscoveryAutoConfiguration.class, PropertyPlaceholderAutoConfiguration.class, SslAutoConfiguration.class})
    @EnableConfigurationProperties(Shop.class)
    static class App {
        @Bean
        @ConditionalOnProperty("own.url")
        CanvassClient own(@Value("${own.url}") String url) {
            return CanvassClient.of(url);
        }

        @Bean
        ApplicationRunner runner(ApplicationContext app, CanvassLockRegistry locks, @Value("${act:}") String act) {
            return arguments -> {
                System.out.println("The password is " + app.getEnvironment().getProperty("db.pass"));
                Assert.state(app.getBean(LiveProperties.class).get(Shop.class).limit() == 5, "The limit is not 5");
                SslBundles bundles = app.getBean(SslBundles.class);
                bundles.getBundleNames().forEach(name -> bundles.getBundle(name).getStores().getTrustStore());
                switch (act) {
                    case "exit" -> System.exit(0);
                    case "hang" -> new CountDownLatch(1).await();
                    case "write" -> locks.executeLocked(
                            "job", () -> app.getBean(CanvassClient.class).put(arguments.getSourceArgs()[0], "a"));
                    default -> {
                        var job = new LockConfiguration(Instant.now(), "job", Duration.ofMinutes(1), Duration.ZERO);
                        Assert.state(app.getBean(LockProvider.class).lock(job).isEmpty(), "The job runs");
                        Assert.state(app.getBean(DiscoveryClient.class).getServices().isEmpty(), "A service exists");
                    }
                }
            };
        }

        @Bean
        ApplicationListener<ApplicationReadyEvent> warmUp(@Value("${act:}") String act) {
            return event -> Assert.state(!act.equals("late"), "The warm-up fails");
        }

        public static void main(String[] args) throws InterruptedException {
            if (List.of(args).contains("parent")) {
                SpringApplication.run(Object.class, args);
            }
            try {
                SpringApplication.run(App.class, args);
            } catch (RuntimeException e) {
                System.exit(0);
            }
            Assert.state(!List.of(args).contains("throw"), "The main method fails");
            if (List.of(args).contains("block")) {
                new CountDownLatch(1).await();
            }
        }
    }

    @BeforeEach
    void writeFiles() throws IOException {
        write("application.properties", """
                spring.application.name=shop
                spring.config.import=canvass:app/config/*
                spring.docker.compose.enabled=false
                canvass.discovery.enabled=true
                """);
        write("config/shop.yml", "shop.limit: 5");
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(home.resolve(name).getParent());
        Files.writeString(home.resolve(name), text);
    }

    /** The exit status and all output. */
    private String run(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java", "-Xmx256m",
                "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
                App.class.getName()));
        command.addAll(List.of(arguments));
        Path log = home.resolve("output");
        Process process = new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true)
                .redirectOutput(log.toFile()).start();
        try {
            return process.waitFor() + " " + Files.readString(log);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void validFilesPassWithAllBeansAndWithoutTheStore(CanvassServer server) throws Exception {
        // Spring Boot itself would read this file, and rank it above the others.
        write("config/application.yml", "shop.limit: 1");
        write("config/shop.yml", "shop.limit: 2");
        write("config/shop-prod.yml", "spring.config.import: parts/db.yml");
        write("config/parts/db.yml", "shop.limit: 5");
        write("config/billing.yml", "[");
        write("config/.git/config", "");
        try (Relay store = Relay.to(server.url())) {
            assertThat(run(TRIAL, "block", "--spring.profiles.active=prod", "--canvass.nodes=" + store.url(),
                    "--own.url=" + store.url(), "--canvass.token-file=missing", "--canvass.ssl-bundle=canvass",
                    "--spring.ssl.bundle.pem.canvass.truststore.certificate=file:missing.crt",
                    "--spring.ssl.bundle.pem.canvass.reload-on-update=true",
                    "--canvass.config.report=true", "--canvass.config.fallback-dir=copy", "--canvass.leader.role=a",
                    "--canvass.discovery.port=80", "--canvass.discovery.host=127.0.0.1",
                    "--spring.config.import=optional:canvass:more/").lines())
                    .containsExactly(PASSED, "  Profiles: prod",
                            "  Read: app/config/application.yml, app/config/parts/db.yml, app/config/shop-prod.yml,"
                                    + " app/config/shop.yml",
                            "  Not read: app/config/billing.yml",
                            "  Taken as empty, because canvass.trial has no folder for it: more/");
            assertThat(store.accepted()).isZero();
        }
        assertThat(home.resolve("copy")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shop.limit: 7o                    | block                      | Cannot bind shop.limit
            shop.limit: 5                     | throw                      | The main method fails
            canvass.config.report: maybe      |                            | canvass.config.report
            canvass.nodes: kv-1 kv-2          |                            | not a valid node URL
            shop.limit: 6                     | parent                     | The limit is not 5
            shop: [${team}                    | --team=shop                | canvass:app/config/shop.yml
            spring.config.import: .hidden.yml |                            | .hidden.yml
            {shop.limit: 5, act: exit}        |                            | ended before it was ready
            {shop.limit: 5, act: late}        |                            | The warm-up fails
            {shop.limit: 5, act: hang}        | --canvass.trial-timeout=8s | did not start and stop within 8 s
            {shop.limit: 5, act: write}       |                            | set canvass.trial-nodes
            {shop.limit: 5, a: "{cipher}ab"}  | --encrypt.key=other        | decrypt
            """)
    void aStartThatFailsOrHangsOrEndsEarlyFails(String text, String argument, String reason) throws Exception {
        write("config/shop.yml", text);
        write("config/.hidden.yml", "shop.limit: 5");
        assertThat(run(TRIAL, String.valueOf(argument))).startsWith(FAILED).contains(reason);
    }

    @Test
    void aFolderThatIsMissingOrUnreadOrLinksOutsideFails() throws Exception {
        assertThat(run("--canvass.trial")).startsWith(FAILED).contains("as in config=app/config/");
        assertThat(run("--canvass.trial=confg=app/config/")).startsWith(FAILED).contains("confg is not a folder");
        write("other/shop.yml", "a: 1");
        assertThat(run(TRIAL + ",other=app/other")).startsWith(FAILED)
                .contains("No import reads a file of other under the prefix app/other/");
        Files.createSymbolicLink(home.resolve("config/link.yml"), home.resolve("other/shop.yml"));
        assertThat(run(TRIAL)).startsWith(FAILED).contains("link.yml is a link that leads out of the folder");
    }

    @Test
    @SuppressWarnings("deprecation")
    void noSecretIsPrintedUnlessTheLogIsAskedFor() throws Exception {
        String secret = "db.pass: '{cipher}" + Encryptors.text("the-key", "deadbeef").encrypt("hunter2") + "'\n";
        String[] arguments = {TRIAL, "--encrypt.key=the-key", "--local=swordfish"};
        Files.writeString(home.resolve("application.properties"), "indirect=${local}", StandardOpenOption.APPEND);
        for (String name : List.of("db.pass", "encrypt.key", "local", "indirect")) {
            write("config/shop.yml", secret + "shop.limit: ${" + name + "}");
            assertThat(run(arguments)).startsWith(FAILED).contains("shop.limit (canvass:", "may quote a secret")
                    .doesNotContain("hunter2", "the-key", "swordfish");
        }
        write("config/shop.yml", secret + "shop.limit: 5");
        assertThat(run(arguments)).startsWith(PASSED).doesNotContain("hunter2");
        arguments[2] = "--canvass.trial-log=true";
        assertThat(run(arguments)).startsWith("0").contains("The password is hunter2", "The trial start passed.");
    }

    @Test
    void theApplicationsOwnCallsGoOnlyToTheNodesOfTheTrial(CanvassServer server) throws Exception {
        String key = UUID.randomUUID().toString();
        try (Relay real = Relay.to(server.url())) {
            assertThat(run(key, TRIAL, "--act=write", "--own.url=" + real.url(), "--canvass.config.report=true",
                    "--canvass.trial-nodes=" + server.url())).startsWith(PASSED);
            assertThat(real.accepted()).isZero();
        }
        assertThat(server.client().get(key)).isPresent();
    }

    @Test
    void theSettingInAFileStopsTheStart() {
        assertThatThrownBy(() -> new SpringApplicationBuilder(Object.class).properties("canvass.trial=a=b/").run())
                .hasMessageContaining("canvass.trial must be an argument");
    }
}
