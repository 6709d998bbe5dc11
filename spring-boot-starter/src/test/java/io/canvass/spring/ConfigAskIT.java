package io.canvass.spring;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.client.Transaction;
import io.canvass.client.WriteOption;
import io.canvass.spring.config.LiveProperties;
import io.canvass.spring.internal.BackgroundTasks;
import io.canvass.spring.internal.ConfigStatus;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionProperties;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.Resource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.security.crypto.encrypt.Encryptors;
import org.springframework.util.Assert;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** What an instance reports, and how it answers a proposal. */
@CanvassTest
@Timeout(300)
@Tag("full")
class ConfigAskIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String GOOD = "shop.limit: 5\n";
    private static final String USUAL = "web: {page-size: 20, greeting: hello, cron: 0 0 3 * * *}\n";
    private static final String STAGING = "---\nspring.config.activate.on-profile: staging\n";
    private static final String DAMAGED = "password: '{cipher}" + "ab".repeat(32) + "'\n";
    private static final List<Object> LOADED = new CopyOnWriteArrayList<>();

    private final CanvassServer server;
    private final StoredFolder folder;
    private final String beside;

    @TempDir
    private Path files;

    ConfigAskIT(CanvassServer server) {
        this.server = server;
        folder = new StoredFolder(server);
        beside = ".canvass-folders/" + folder.prefix;
    }

    @ConfigurationProperties("shop")
    record Shop(int limit, @Nullable Class<?> type, @Nullable Path file, @DefaultValue List<Resource> pages) {
        Shop {
            Assert.isTrue(limit <= 1000, () -> "Too many: " + limit);
            Stream.of(type, file, pages.isEmpty() ? null : pages).filter(Objects::nonNull).forEach(LOADED::add);
        }
    }

    @ConfigurationProperties("global")
    static class Global {
        static volatile String color = "";

        void setColor(String value) {
            color = value;
        }
    }

    @ConfigurationProperties("banner")
    static class Banner {
        @Value("${banner.text:}")
        String text = "";

        void setWidth(int width) {
            Assert.isTrue(width < 80, "Too wide");
        }
    }

    @EnableConfigurationProperties({Shop.class, Global.class, Banner.class, TaskExecutionProperties.class})
    @ImportAutoConfiguration(RefreshAutoConfiguration.class)
    static class App {
        @Bean
        @RefreshScope
        List<Integer> sizes(@Value("${size:1}") int size, @Value("${kind:java.lang.String}") Class<?> kind) {
            return List.of(size);
        }
    }

    record Partner(String name, URL url, Path folder) {
        Partner {
            Assert.noNullElements(new Object[] {name, url, folder}, "Incomplete");
            LOADED.add(url.toString());
        }
    }

    record Group(int size) {}

    @ConfigurationProperties(prefix = "trade", ignoreUnknownFields = false)
    record Trade(@Nullable File file, @Nullable Group group, @DefaultValue List<Partner> partners, String token,
            int rate) {}

    @ConfigurationProperties("cache")
    record Cache(int size) {}

    /** Stands for a connection pool. */
    static class Pool {
        Pool() {
            LOADED.add("pool");
        }

        void setTimeout(long millis) {
            LOADED.add(millis);
        }
    }

    static class Web {
        @Value("${web.page-size}")
        int pageSize;
        @Value("${web.greeting}")
        String greeting = "";
        @Value("${web.home:http://localhost/}")
        @Nullable URL home;
        @Value("${web.shared:1}")
        int shared;
        @Value("${web.banner:false}")
        boolean banner;

        @Scheduled(cron = "${web.cron}")
        void nightly() {}
    }

    @EnableScheduling
    @EnableConfigurationProperties({Trade.class, Cache.class, TaskExecutionProperties.class})
    @ImportAutoConfiguration(PropertyPlaceholderAutoConfiguration.class)
    @Import(Web.class)
    static class Usual {
        @Bean
        @ConfigurationProperties("pool")
        Pool pool() {
            return new Pool();
        }

        @Bean
        @ConditionalOnProperty({"web.banner", "export.enabled"})
        Object exporter() {
            return "";
        }

        @Bean
        Object client(Cache cache, Environment environment, @Value("${client.url:}") String url) {
            return cache.size() + url + environment.getProperty("web.shared");
        }
    }

    @ConfigurationProperties("mail")
    static class Mail {
        int threads = 1;

        void setThreads(int value) {
            threads = value;
        }
    }

    record Sender(Mail mail) {}

    @EnableConfigurationProperties(Mail.class)
    static class Holds {}

    @Import({Holds.class, Sender.class})
    static class Injects {}

    @Import(Holds.class)
    static class HasCondition {
        @Bean
        @ConditionalOnProperty(name = "mail.threads", havingValue = "0")
        Object direct() {
            return "";
        }
    }

    @Import(Holds.class)
    static class HasLazyValue {
        @Bean
        @Lazy
        Object late(@Value("${mail.threads}") int threads) {
            return threads;
        }
    }

    /** Waits for its own first report. */
    static class Slow {
        @Bean
        Object slow(CanvassClient client, @Value("${reports}") String reports, @Value("${fails}") boolean fails) {
            LOADED.add(await().atMost(LIMIT).until(() -> client.list(reports).findAny(), Optional::isPresent)
                    .orElseThrow());
            Assert.state(!fails, "The start fails");
            return "";
        }
    }

    static class FailingRunner {
        @Bean
        ApplicationRunner runner(CanvassClient client, @Value("${reports}") String reports) {
            return arguments -> {
                LOADED.add(await().atMost(LIMIT).until(() -> client.list(reports)
                        .filter(report -> !report.text().contains("starting")).findAny(), Optional::isPresent)
                        .orElseThrow().key());
                throw new IllegalStateException("The runner fails");
            };
        }
    }

    private ConfigurableApplicationContext start(String... settings) {
        return start(App.class, GOOD, settings);
    }

    private ConfigurableApplicationContext start(Class<?> configuration, String text, String... settings) {
        folder.put("shop.yml", text);
        var app = folder.start(configuration, Stream.concat(Stream.of(settings), Stream.of("canvass.config.report=true",
                "encrypt.key=key", "local.secret=hunter2"))
                .toArray(String[]::new));
        awaitReport(report -> report.path("revision").asLong() > 0);
        return app;
    }

    private List<Entry> reports() {
        return folder.client.list(beside + "instances/").toList();
    }

    private JsonNode awaitReport(Predicate<JsonNode> wanted) {
        return await().atMost(LIMIT).until(() -> reports().stream()
                .map(entry -> JsonMapper.shared().readTree(entry.value())).findFirst(),
                report -> report.filter(wanted).isPresent()).orElseThrow();
    }

    /** @param namesAndTexts a file without text is deleted */
    private long propose(String... namesAndTexts) throws IOException {
        Transaction proposal = folder.client.transaction()
                .put(beside + "proposal", "canvass-proposal-2".getBytes(UTF_8), LIMIT);
        for (int i = 0; i < namesAndTexts.length; i += 2) {
            String text = namesAndTexts[i + 1];
            proposal.put(beside + "proposed/" + namesAndTexts[i], (text.isEmpty() ? "-" : "+" + text).getBytes(UTF_8),
                    LIMIT);
        }
        return proposal.commit().revision();
    }

    private JsonNode ask(String... namesAndTexts) throws IOException {
        long id = propose(namesAndTexts);
        JsonNode report = awaitReport(found -> found.at("/answer/proposal").asLong(0) == id);
        assertThat(report.toString()).doesNotContain("hunter2");
        return report.path("answer");
    }

    private String refusal(String text) throws IOException {
        return ask("shop.yml", text).path("refusal").asString();
    }

    private static List<String> sources(ConfigurableApplicationContext app) {
        return app.getEnvironment().getPropertySources().stream().map(PropertySource::getName).toList();
    }

    @Test
    void anAnswerNamesThePropertyAndTheKindOfErrorAndChangesNothing() throws IOException {
        try (var app = start()) {
            List<String> sources = sources(app);
            assertThat(refusal("shop.limit: ${local.secret}")).isEqualTo("shop.limit does not fit its type");
            assertThat(refusal("shop.limit: 1001")).isEqualTo("shop.limit is rejected by the application");
            assertThat(refusal("banner.width: 80")).isEqualTo("banner.width is rejected by the application");
            assertThat(refusal(GOOD + "size: ${local.secret}")).endsWith("sizes does not fit its type");
            assertThat(refusal("logging.level.a: ${local.secret}")).isEqualTo("logging.level.a does not fit its type");
            assertThat(refusal(DAMAGED + "another: '{cipher}0'")).endsWith("cannot be decrypted: password");
            assertThat(refusal("spring.config.import: ${local.secret}.yml")).endsWith("imports a file that is missing");
            assertThat(refusal("spring.config.import: file:${local.secret}")).contains("invalid import");
            assertThat(refusal("spring.config.activate.on-profile: ${local.secret}&|\na: 1")).contains("invalid");
            assertThat(refusal("")).endsWith("would be missing or empty");
            assertThat(refusal("a: 1\n---\nb: 1\n---\nshop.limit: 7o")).isEqualTo("shop.limit does not fit its type");
            assertThat(refusal("a: 1\n---\nlogging.level.asked: trace\n---\nshop.limit: 1000")).isEmpty();

            String importer = "spring.config.import: db.yml\n";
            assertThat(ask("shop.yml", importer, "db.yml", "size: 7o").path("refusal").asString()).contains("sizes");
            JsonNode answer = ask("shop.yml", importer, "db.yml", "size: 7", "billing.yml", "shop.limit: 7o");
            assertThat(answer.path("refusal").asString()).isEmpty();
            assertThat(answer.path("files").toString()).contains("shop.yml", "db.yml").doesNotContain("billing");

            assertThat(app.getBean(LiveProperties.class).get(Shop.class).limit()).isEqualTo(5);
            assertThat(app.getEnvironment().getProperty("a")).isNull();
            assertThat(LogFactory.getLog("asked").isTraceEnabled()).isFalse();
            assertThat(sources(app)).isEqualTo(sources);
            assertThat(StoredFolder.health(app)).startsWith("UP");
            folder.client.delete(beside + "proposal");
            awaitReport(report -> !report.has("answer"));
            folder.change(app, "shop.yml", "a: 1\n---\nshop.limit: 6");
            assertThat(app.getBean(LiveProperties.class).get(Shop.class).limit()).isEqualTo(6);
        }
        await().atMost(LIMIT).until(() -> reports().isEmpty());
    }

    private static List<String> names(JsonNode parent, String list) {
        return parent.path(list).valueStream().map(JsonNode::asString).toList();
    }

    @AfterEach
    void forgetLoaded() {
        LOADED.clear();
    }

    @Test
    void aMistakeInAPropertiesClassIsRefusedByNameAndOneThatOnlyAStartFindsIsNotChecked() throws IOException {
        try (var app = start(Usual.class, USUAL)) {
            LOADED.clear();
            assertThat(names(ask("shop.yml", "web: {page-size: 2o, cron: never}\npool.timeout: 30s"), "unchecked"))
                    .containsExactly("pool.timeout", "web.cron", "web.greeting", "web.page-size");
            String partner = "trade.partners: [{name: a, folder: /a, url: 'https://a/'}]\n";
            for (var mistake : Map.of(
                    "trade.token: ${UNSET}", "trade.token has a placeholder without a value",
                    "trade.rat: 1", "trade.rat is not a property that the application knows",
                    "trade.group.size: 2o", "trade.group.size does not fit its type",
                    "trade: {file: a, group.size: 2o}", "trade.group.size does not fit its type",
                    "trade: {partners: [{url: 'https://a/'}], rate: 2o}", "trade.rate does not fit its type")
                    .entrySet()) {
                assertThat(refusal(USUAL + mistake.getKey())).as(mistake.getKey()).isEqualTo(mistake.getValue());
            }
            assertThat(refusal(USUAL.replace("0 0 3 * * *", "'-'") + partner
                    + "pool.timeout: 30\ntrade.token: Hello ${name}\nlogging.pattern.console: ${PID}")).isEmpty();
            assertThat(LOADED).doesNotContain("pool", 30L, "https://a/");

            // A running instance refuses nothing that only a start reads.
            folder.change(app, "shop.yml", "web: {page-size: 2o, cron: never}\npool.timeout: 30s");
            assertThat(StoredFolder.health(app)).startsWith("UP");
            assertThat(refusal(USUAL)).isEmpty();
        }
    }

    @Test
    void eachChangedPropertyIsCheckedOrNamed() throws IOException {
        try (var app = start(Usual.class, USUAL + "idle: 1\n" + STAGING + "gone: 1", "outranked=1")) {
            // Actuator reads the values of each source in this way.
            app.getEnvironment().getPropertySources().stream().filter(source -> source.getName().startsWith("canvass:"))
                    .forEach(source -> source.getProperty("idle"));
            assertThat(app.getEnvironment().getProperty("later")).isNull();
            JsonNode answer = ask("shop.yml", """
                    web: {page-size: 50, greeting: hi, cron: 0 0 4 * * *, shared: 2, banner: true, page-sise: 1}
                    web.home: https://a/
                    trade: {rate: '${base}', token: a}
                    base: 2
                    cache.size: 0
                    client.url: 'jdbc:nothing'
                    pool.timeout: 1
                    spring.task.execution.pool.max-size: 0
                    logging.level.a: warn
                    later: 1
                    idle: 2
                    outranked: 2
                    ---
                    spring.config.activate.on-profile: staging
                    web.greeting: ${UNSET}
                    trade.group.size: 2o
                    """);
            assertThat(names(answer, "checked")).as(answer.toString())
                    .containsExactly("base", "logging.level.a", "trade.rate", "trade.token");
            assertThat(names(answer, "unchecked")).containsExactly("cache.size", "client.url", "idle", "later",
                    "pool.timeout", "spring.task.execution.pool.max-size", "web.banner", "web.cron", "web.greeting",
                    "web.home", "web.page-sise", "web.page-size", "web.shared");
            assertThat(names(answer, "unread")).containsExactly("gone", "outranked", "trade.group.size");
            assertThat(names(answer, "restart")).containsExactly("cache.size", "client.url", "pool.timeout",
                    "spring.task.execution.pool.max-size", "web.banner", "web.cron", "web.greeting", "web.home",
                    "web.page-size", "web.shared");

            JsonNode many = ask("shop.yml", USUAL + IntStream.range(0, 150)
                    .mapToObj(i -> "\"a\\n" + i + "x".repeat(300) + "\": 1\n").collect(Collectors.joining()));
            assertThat(many.path("uncheckedCount").asInt()).isEqualTo(151);
            assertThat(names(many, "unchecked")).hasSize(100).allMatch(name -> name.matches("[ -~]{200}"));
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Holds.class, Injects.class, HasCondition.class, HasLazyValue.class})
    void aPropertyIsCheckedOnlyIfNoOtherCodeGetsIt(Class<?> configuration) throws IOException {
        try (var app = start(configuration, "mail.threads: 4")) {
            JsonNode answer = ask("shop.yml", "mail.threads: 0");
            assertThat(names(answer, configuration == Holds.class ? "checked" : "unchecked"))
                    .as(answer.toString()).containsExactly("mail.threads");
            assertThat(app.getBean(Mail.class).threads).isEqualTo(4);
        }
    }

    @Test
    void aValueOfALazyBeanNeedsARestartOnceTheBeanExists() {
        try (var app = start(HasLazyValue.class, "mail.threads: 4")) {
            folder.change(app, "shop.yml", "mail.threads: 5");
            assertThat(StoredFolder.health(app)).doesNotContain("restart");
            assertThat(app.getBean("late")).isEqualTo(5);
            folder.change(app, "shop.yml", "mail.threads: 6");
            assertThat(StoredFolder.health(app)).contains("restart=[mail.threads]");
        }
    }

    @Test
    void aPendingRestartIsShownUntilTheOldValueReturns() {
        try (var app = start(Usual.class, USUAL)) {
            folder.change(app, "shop.yml", USUAL.replace("20", "50") + "trade.rate: 1\nlogging.level.a: warn");
            folder.change(app, "shop.yml", USUAL.replace("20", "50") + "trade.rate: 2\ncache.size: 1");
            assertThat(StoredFolder.health(app)).startsWith("UP").contains("restart=[cache.size, web.page-size]");
            awaitReport(report -> names(report, "restart").equals(List.of("cache.size", "web.page-size")));
            folder.change(app, "shop.yml", USUAL + "trade.rate: 2");
            assertThat(StoredFolder.health(app)).doesNotContain("restart");
            awaitReport(report -> report.path("restartCount").asInt(-1) == 0);
        }
    }

    @Test
    void anInstanceReportsWhileItStartsAndAFailedStartLeavesNoReport() {
        String reports = "reports=" + beside + "instances/";
        assertThatThrownBy(() -> start(Slow.class, GOOD, reports, "fails=true")).hasRootCauseMessage("The start fails");
        assertThat(reports()).isEmpty();
        try (var app = start(Slow.class, GOOD, reports, "fails=false")) {
            Entry first = (Entry) LOADED.get(1);
            JsonNode starting = JsonMapper.shared().readTree(first.value());
            assertThat(starting.path("starting").asBoolean()).isTrue();
            assertThat(names(starting, "reads")).isEmpty();
            assertThat(names(starting, "willRead")).contains(folder.prefix + "shop.yml");
            folder.change(app, "shop.yml", "shop.limit: 6");
            assertThat(reports()).extracting(Entry::key).containsExactly(first.key());
            assertThat(folder.client.history(first.key())).allMatch(version -> version.value().isPresent());
        }
    }

    @Test
    void aRunnerThatFailsCountsAsAFailedStart() {
        assertThatThrownBy(() -> start(FailingRunner.class, GOOD, "reports=" + beside + "instances/"))
                .hasStackTraceContaining("The runner fails");
        await().atMost(LIMIT).until(() -> reports().isEmpty());
        assertThat(folder.client.history((String) LOADED.get(0)).stream().flatMap(version -> version.value().stream())
                .findFirst().orElseThrow().text()).contains("\"starting\":true", "\"stopping\":true");
    }

    @Test
    void aCheckLoadsNothingThatTheProposalNamesAndRunsNoExpression() throws IOException {
        try (var app = start()) {
            String named = """
                    shop: {type: java.util.BitSet, file: page.txt, pages: [a, b], limit: %s}
                    kind: no.Such
                    global.color: red
                    banner.text: "#{T(System).setProperty('asked', 'yes')}"
                    """;
            JsonNode answer = ask("shop.yml", named.replace("%s", "6"));
            assertThat(answer.path("refusal").asString()).isEmpty();
            assertThat(names(answer, "unchecked")).containsExactly(
                    "banner.text", "global.color", "kind", "shop.file", "shop.pages[0]", "shop.pages[1]", "shop.type");
            assertThat(refusal(named.replace("%s", "7o"))).isEqualTo("shop.limit does not fit its type");
            // The constructor may have missed a withheld value.
            assertThat(names(ask("shop.yml", named.replace("%s", "1001")), "unchecked")).contains("shop.limit");
            assertThat(LOADED).isEmpty();
            assertThat(Global.color).isEmpty();
            assertThat(System.getProperty("asked")).isNull();

            folder.change(app, "shop.yml", "shop: {type: java.util.BitSet, pages: [a]}\nglobal.color: red");
            assertThat(LOADED).contains(BitSet.class);
            assertThat(Global.color).isEqualTo("red");
            assertThat(ask("shop.yml", "shop: {type: java.util.BitSet, pages: [b, c, d]}").toString())
                    .contains("\"refusal\":\"\"", "shop.pages").doesNotContain("shop.type");
        } finally {
            Global.color = "";
        }
    }

    @Test
    @SuppressWarnings("deprecation")
    void aProposalHasLimits() throws IOException {
        try (var app = start()) {
            String doubling = IntStream.range(0, 40)
                    .mapToObj(i -> "a" + i + ": ${a" + (i + 1) + "}${a" + (i + 1) + "}\n")
                    .collect(Collectors.joining("", "", "a40: x\n"));
            assertThat(refusal(doubling + "shop.limit: ${a0}")).contains("too many placeholders");
            assertThat(refusal(doubling + "spring.config.import: ${a0}")).contains("too many placeholders");
            assertThat(refusal(IntStream.range(0, 1000).mapToObj(i -> "a" + i + ": ${size:1}\n")
                    .collect(Collectors.joining()))).isEmpty();
            // With the format's name and the file's name and length, this takes 1 MiB.
            assertThat(refusal(("a:\n" + (" " + "x".repeat(99) + "\n").repeat(11_000)).substring(0, (1 << 20) - 34)))
                    .isEmpty();

            String valid = "password: '{cipher}" + Encryptors.text("key", "deadbeef").encrypt("a") + "'";
            for (int i = 0; i < 10; i++) {
                assertThat(refusal(i == 9 ? valid : GOOD)).isEmpty();
                assertThat(refusal(DAMAGED)).contains("cannot be decrypted: password");
            }
            assertThat(refusal(DAMAGED)).contains("Ask again in an hour").isEqualTo(refusal(valid));
            assertThat(refusal(GOOD)).isEmpty();
            folder.change(app, "shop.yml", valid);
        }
    }

    @Test
    void aChangeIsAppliedAndReportedDuringAFloodOfProposals() throws IOException {
        try (var app = start()) {
            long revision = 0;
            for (int i = 0; i < 200; i++) {
                propose("shop.yml", "shop.limit: " + i);
                revision = i == 100 ? folder.client.put(folder.prefix + "shop.yml", "a: 1").revision() : revision;
            }
            folder.client.put(beside + "proposal", "not a proposal", WriteOption.ttl(LIMIT));
            long changed = revision;
            awaitReport(report -> report.path("revision").asLong() == changed);
            assertThat(app.getEnvironment().getProperty("a")).isEqualTo("1");
            assertThat(refusal("shop.limit: 7o")).isNotEmpty();
        }
    }

    @Test
    void theImportOfAParentFolderReadsNoReportOrProposal() {
        folder.put("config/shop.yml", GOOD);
        String parent = "canvass:" + folder.prefix;
        try (var app = Applications.start(App.class, "spring.application.name=shop", "canvass.config.report=true",
                "spring.config.import=" + parent + "," + parent + "config/*")) {
            String reports = beside.replaceFirst("/$", "%2Fconfig/instances/");
            long revision = folder.client.put(folder.prefix + "config/shop.yml", "shop.limit: 6").revision();
            await().atMost(LIMIT).until(() -> app.getBean(ConfigStatus.class).revision() >= revision
                    && folder.client.list(reports).findAny().isPresent());
            folder.client.put(folder.prefix + "config.canvass/proposal", "text");
            folder.change(app, "config/shop.yml", "shop.limit: 7");
            assertThat(app.getEnvironment().getProperty("config.canvass.proposal")).isNull();
            long last = folder.client.get(folder.prefix + "config/shop.yml").orElseThrow().revision();
            await().atMost(LIMIT).until(() -> folder.client.list(reports)
                    .anyMatch(report -> report.text().contains("\"revision\":" + last + ",")));
            assertThat(app.getBean(ConfigStatus.class).revision()).isEqualTo(last);
        }
    }

    private String kvctl(int status, String... arguments) throws Exception {
        Path jar = files.resolve("kvctl.jar");
        if (Files.notExists(jar)) {
            try (InputStream in = CanvassServer.class.getResourceAsStream("canvass-kv-service.jar")) {
                Files.copy(Objects.requireNonNull(in), jar);
            }
        }
        String java = ProcessHandle.of(server.pid()).flatMap(node -> node.info().command()).orElseThrow();
        Process kvctl = new ProcessBuilder(Stream.concat(
                Stream.of(java, "-XX:TieredStopAtLevel=1", "-jar", jar.toString(), "kvctl", "--url=" + server.url()),
                Stream.of(arguments)).toList()).redirectErrorStream(true).start();
        String output = new String(kvctl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(kvctl.waitFor()).as(output).isEqualTo(status);
        return output;
    }

    private String push(int status, String text, String option) throws Exception {
        Path config = Files.createDirectories(files.resolve("config"));
        Files.writeString(config.resolve("shop.yml"), text);
        return kvctl(status, "push", config.toString(), folder.prefix, "--wait", "--max-wait=2m", option);
    }

    @Test
    void kvctlAsksWaitsAndLists() throws Exception {
        try (var app = start()) {
            assertThat(push(1, "shop.limit: 7o", "--ask")).contains("Refused by shop@", "shop.limit does not fit");
            assertThat(folder.client.get(folder.prefix + "shop.yml").orElseThrow().text()).isEqualTo(GOOD);
            assertThat(push(0, "shop.limit: 7", "--ask")).contains("Accepted by 1 instance.", "Applied by 1 instance.");
            assertThat(app.getBean(LiveProperties.class).get(Shop.class).limit()).isEqualTo(7);
            assertThat(kvctl(0, "instances", folder.prefix)).containsPattern("shop@\\S+ +prod +\\d+ +current");

            assertThat(push(7, "shop.limit: 7o", "--diff=none"))
                    .contains("Pushed as", "Refused by shop@", "shop.limit");
            assertThat(kvctl(0, "instances", folder.prefix)).containsPattern("refused +Revision \\d+ .*shop.limit");
            assertThat(push(0, "shop.limit: 8", "--ask")).contains("Applied by 1 instance.");
        }
    }

    @Test
    void onlyTheLastReportSaysThatTheInstanceStops() {
        String key;
        try (var app = start()) {
            folder.change(app, "shop.yml", "shop.limit: 6");
            key = reports().get(0).key();
        }
        await().atMost(LIMIT).until(() -> reports().isEmpty());
        List<Boolean> newestFirst = folder.client.history(key).stream().flatMap(version -> version.value().stream())
                .map(entry -> JsonMapper.shared().readTree(entry.value()).path("stopping").asBoolean(false)).toList();
        assertThat(newestFirst).startsWith(true, false).containsOnlyOnce(true);
    }

    @Test
    void withoutTheSettingNothingIsWritten() {
        folder.put("shop.yml", GOOD);
        try (var app = folder.start(App.class)) {
            folder.change(app, "shop.yml", "shop.limit: 6");
            assertThat(app.getBean("canvassConfigReporters", BackgroundTasks.class).isRunning()).isFalse();
            assertThat(reports()).isEmpty();
        }
    }
}
