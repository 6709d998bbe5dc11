package io.canvass.kv.monitoring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.node.support.files.ReferencePage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Checks docs/reference/metrics.md, the alerts and the dashboard against the metrics of real nodes. */
@Timeout(300)
@Tag("gate")
class MonitoringTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Path ROOT = root();
    /** Labels that Prometheus adds. */
    private static final Set<String> OF_PROMETHEUS = Set.of("job", "instance", "namespace", "pod", "le");
    /** Documented metrics that exist only with TLS, or with an issuer. */
    private static final Set<String> CONDITIONAL =
            Set.of("kv_auth_issuer_keys_age_seconds", "kv_tls_certificate_expiry_days");

    private static final Pattern SELECTOR = Pattern.compile("\\b((?:kv|http|jvm|process)_[a-z0-9_]+)(?:\\{([^}]*)})?");
    private static final Pattern MATCHER = Pattern.compile("([a-z_]+)\\s*(=~|!~|!=|=)\\s*\"([^\"]*)\"");
    private static final Pattern GROUPING = Pattern.compile("\\b(?:by|on|without|ignoring)\\s*\\(([^)]*)\\)");

    @TempDir
    private static Path directory;

    private static Scrape scrape = Scrape.of();
    private static String elections = "";
    private static String info = "";

    @BeforeAll
    static void startAndScrape() throws Exception {
        try (TwoNodes nodes = new TwoNodes(directory, "--kv.etcd.port=0", "--kv.request.timeout=2s")) {
            for (int i = 0; i < 2; i++) {
                int node = i;
                // A stalled machine can make the nodes lose their leader briefly. Their counters are unaffected.
                await().atMost(PATIENCE).untilAsserted(() -> {
                    assertThat(nodes.put(node, "/v1/kv/key", "value").statusCode()).isBetween(200, 299);
                    assertThat(nodes.get(node, "/v1/kv/key").statusCode()).isEqualTo(200);
                });
            }
            assertThat(nodes.put(0, "/v1/version", "").statusCode()).isEqualTo(405);
            assertThat(nodes.callEtcd(0, "/v3/maintenance/status").statusCode()).isEqualTo(200);
            String first = nodes.get(0, "/actuator/prometheus").body();
            String second = nodes.get(1, "/actuator/prometheus").body();
            elections = nodes.get(0, "/actuator/raft/elections").body();
            info = nodes.get(0, "/actuator/info").body();
            nodes.stop(1);
            assertThat(nodes.put(0, "/v1/kv/key", "value").statusCode()).isGreaterThanOrEqualTo(500);
            scrape = Scrape.of(first, second, nodes.get(0, "/actuator/prometheus").body());
        }
    }

    @AfterAll
    static void forget() {
        scrape = Scrape.of();
        elections = "";
        info = "";
    }

    @Test
    void theMetricsPageIsCurrent() throws Exception {
        ReferencePage.check("metrics.md", MetricsPage.of(scrape));
    }

    /**
     * Each line of released-metrics.txt names a series and its labels, as a single node of commit b863167 or 83dda8c7
     * reports them. A library upgrade can also remove a series or a label.
     */
    @Test
    void releasedMetricsKeepTheirNamesAndLabels() throws IOException {
        for (String line : Files.readAllLines(ROOT.resolve("kv-service/src/test/resources/released-metrics.txt"))) {
            List<String> words = List.of(line.split(" ", -1));
            assertThat(scrape.series()).contains(words.getFirst());
            assertThat(scrape.labelsOf(words.getFirst()).keySet()).as(line).containsAll(words.subList(1, words.size()));
        }
    }

    @Test
    void controlRequestsHaveAnActiveTimer() {
        assertThat(scrape.labelsOf("http_server_requests_active_seconds_gcount").get("method")).contains("PUT");
    }

    @Test
    void electionsAreReportedAsTextAndFields() {
        JsonNode last = JsonMapper.shared().readTree(elections).path("elections").path(0);
        String leader = last.path("leader").asString();
        assertThat(last.path("story").asString())
                .startsWith("Election " + last.path("number").asLong() + " as kv-")
                .matches(".*(follows " + leader + ", the leader of|" + leader + " leads) epoch "
                        + last.path("epoch").asLong() + "\\.");
        assertThat(last.path("over").asBoolean()).isTrue();
        assertThat(last.path("epoch").asLong()).isPositive();
        assertThat(leader).isIn("kv-1", "kv-2");
        assertThat(last.path("steps")).isNotEmpty();
        assertThat(info).contains("\"version\":\"", "\"commit\":\"", "\"protocol\":{");
    }

    @Test
    void allOtherMetricsHaveADocumentedPrefix() throws Exception {
        String page = MetricsPage.of(scrape);
        for (String family : scrape.families()) {
            if (!family.startsWith("kv_") && !family.startsWith("http_server_requests_seconds")) {
                String prefix = family.substring(0, family.indexOf('_') + 1);
                assertThat(page).as("the page on %s", family).contains("`" + prefix + "*`");
            }
        }
    }

    @Test
    void theTagsOfRequestsAreBoundedByTheRoutes() {
        assertThat(scrape.labelsOf("http_server_requests_seconds_count").get("uri"))
                .contains("/v1/kv/{key}")
                .noneMatch(uri -> uri.contains("/v1/kv/key"));
    }

    @Test
    void alertsUseOnlyExistingMetrics() throws Exception {
        assertThat(rules()).hasSizeGreaterThan(20);
        rules().forEach(rule -> assertShown(String.valueOf(rule.get("expr")), String.valueOf(rule.get("alert"))));
    }

    @Test
    void everyAlertHasASummarySeverityAndRunbook() throws Exception {
        String runbooks = Files.readString(ROOT.resolve("docs/runbooks/alerts.md"));
        for (Map<String, Object> rule : rules()) {
            String alert = String.valueOf(rule.get("alert"));
            Map<?, ?> annotations = (Map<?, ?>) rule.getOrDefault("annotations", Map.of());
            assertThat(annotations.get("summary")).as("summary of %s", alert).asString().isNotBlank();
            assertThat(annotations.containsKey("runbook_url")).as("%s: a pager cannot open a relative link", alert).isFalse();
            assertThat(annotations.get("runbook"))
                    .as("runbook of %s", alert)
                    .isEqualTo("docs/runbooks/alerts.md#" + alert.toLowerCase(Locale.ROOT));
            assertThat(runbooks).contains("\n## " + alert + "\n");
            Map<?, ?> labels = (Map<?, ?>) rule.getOrDefault("labels", Map.of());
            assertThat(labels.get("severity")).as("severity of %s", alert).asString().isIn("critical", "warning");
        }
        long sections = runbooks.lines().filter(line -> line.startsWith("## Canvass")).count();
        assertThat(sections).isEqualTo(rules().size());
    }

    @Test
    void panelsUseOnlyExistingMetrics() throws Exception {
        JsonNode dashboard = JsonMapper.shared().readTree(Files.readString(ROOT.resolve("monitoring/dashboard.json")));
        List<String> expressions = new ArrayList<>();
        for (JsonNode panel : dashboard.path("panels")) {
            for (JsonNode target : panel.path("targets")) {
                expressions.add(target.path("expr").asString());
                assertShown(target.path("expr").asString(), panel.path("title").asString());
            }
        }
        assertThat(expressions).hasSizeGreaterThan(20);
    }

    /** Checks every metric name, label and exactly matched label value in the expression. */
    private static void assertShown(String expression, String where) {
        Set<String> names = new TreeSet<>();
        Set<String> known = new TreeSet<>(OF_PROMETHEUS);
        Matcher selector = SELECTOR.matcher(expression);
        while (selector.find()) {
            String name = selector.group(1);
            if (CONDITIONAL.contains(name)) {
                names.add(name);
                continue;
            }
            assertThat(scrape.series()).as("%s: %s", where, expression).contains(name);
            names.add(name);
            Map<String, Set<String>> labels = scrape.labelsOf(name);
            known.addAll(labels.keySet());
            assertMatchers(selector.group(2) == null ? "" : selector.group(2), labels, where);
        }
        assertThat(names).as("%s: %s", where, expression).isNotEmpty();
        Matcher grouping = GROUPING.matcher(expression);
        while (grouping.find()) {
            for (String label : grouping.group(1).split(",", -1)) {
                assertThat(known).as("%s: labels of %s", where, expression).contains(label.strip());
            }
        }
    }

    private static void assertMatchers(String text, Map<String, Set<String>> labels, String where) {
        Matcher matcher = MATCHER.matcher(text);
        while (matcher.find()) {
            String label = matcher.group(1);
            if (OF_PROMETHEUS.contains(label) && !label.equals("le")) {
                continue;
            }
            assertThat(labels).as("%s: labels", where).containsKey(label);
            if (matcher.group(2).equals("=")) {
                assertThat(labels.get(label)).as("%s: values of %s", where, label).contains(matcher.group(3));
            }
        }
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> rules() throws IOException {
        Map<String, Object> file = new Yaml().load(Files.readString(ROOT.resolve("monitoring/alerts.yaml")));
        return ((List<Map<String, Object>>) file.getOrDefault("groups", List.of()))
                .stream()
                        .flatMap(group -> (Stream<Map<String, Object>>) ((List<?>) group.get("rules")).stream())
                        .toList();
    }

    /** The working directory is either the module's directory or the repository root. */
    private static Path root() {
        Path here = Path.of("").toAbsolutePath();
        Path above = here.getParent();
        return above != null && Files.exists(above.resolve("monitoring")) ? above : here;
    }
}
