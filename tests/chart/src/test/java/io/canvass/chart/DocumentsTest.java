package io.canvass.chart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

/** The documentation and related files match the chart. */
@Tag("full")
class DocumentsTest {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([^`]+)` \\| .+ \\| `([^`]*)` \\|$");
    private static final Pattern SET = Pattern.compile("--set ([A-Za-z.\\\\-]+)=(\"[^\"]*\"|[^ \\\\\\n)`]+)");
    private static final Path GUIDE = Path.of("docs", "operate", "helm.md");

    @Test
    void theReadmeListsExactlyTheValuesAndTheirDefaults() throws JsonProcessingException {
        Map<String, String> documented = new TreeMap<>();
        ROW.matcher(Chart.text(Chart.source().resolve("README.md"))).results()
                .forEach(row -> documented.put(row.group(1), row.group(2)));
        Map<String, String> defaults = new TreeMap<>();
        flatten("", Chart.yaml(Chart.text(Chart.source().resolve("values.yaml"))), defaults);
        assertThat(documented).isEqualTo(defaults);
    }

    @SuppressWarnings("unchecked")
    private static void flatten(String prefix, Map<String, Object> values, Map<String, String> into) throws JsonProcessingException {
        for (Map.Entry<String, Object> entry : values.entrySet()) {
            String path = prefix + entry.getKey();
            if (entry.getValue() instanceof Map<?, ?> map && !map.isEmpty()) {
                flatten(path + ".", (Map<String, Object>) map, into);
            } else {
                into.put(path, new ObjectMapper().writeValueAsString(entry.getValue()));
            }
        }
    }

    static List<Path> pages() {
        return List.of(GUIDE, Path.of("helm/canvass/README.md"), Path.of("docs/runbooks/containers.md"));
    }

    /** Sets each value separately, so that the schema checks it too. */
    @ParameterizedTest
    @MethodSource("pages")
    void valuesUsedInTheDocsAreAccepted(Path page) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (MatchResult match : SET.matcher(Chart.text(Chart.repository().resolve(page)).replace("$1", "true")).results().toList()) {
            settings.put(match.group(1), match.group(2).replace("\"", ""));
        }
        assertThat(settings).isNotEmpty();
        settings.forEach((path, value) -> assertThatCode(() -> render(path, value)).as("%s=%s", path, value).doesNotThrowAnyException());
    }

    private static void render(String path, String value) {
        String set = path.equals("auth.insecure") ? "bare" : path.startsWith("tls.") ? "cert-manager"
                : path.startsWith("ingress.") ? "everything" : "three-nodes";
        assertThat(Chart.manifests(set, Chart.KUBERNETES, Map.of(path, value))).isNotEmpty();
    }

    /** kube-prometheus-stack ignores objects that lack the label of its own release. */
    @Test
    void theMonitoringCommandLabelsTheMonitorAndTheRulesForPrometheus() {
        String guide = Chart.text(Chart.repository().resolve(GUIDE));
        String command = guide.substring(guide.indexOf("## Monitoring")).lines()
                .filter(line -> line.startsWith("$ helm upgrade")).findFirst().orElseThrow();
        assertThat(SET.matcher(command).replaceAll("").strip())
                .isEqualTo("$ helm upgrade kv helm/canvass -n stores --reset-then-reuse-values");
        Map<String, String> values = new LinkedHashMap<>();
        SET.matcher(command).results().forEach(match -> values.put(match.group(1), match.group(2)));

        List<String> rendered = List.of(Chart.manifests("three-nodes", Chart.KUBERNETES, values).split("\n---\n", -1));
        for (String kind : List.of("ServiceMonitor", "PrometheusRule")) {
            assertThat(rendered).filteredOn(text -> text.contains("\nkind: " + kind + "\n")).singleElement()
                    .extracting(Chart::yaml).extracting("metadata.labels.release").isEqualTo("prometheus");
        }
        assertThat(Chart.notes("three-nodes", Chart.KUBERNETES, values)).doesNotContain("WARNING");
    }

    /** Helm reuses values, and a rollback without a revision may return to one that failed. */
    @ParameterizedTest
    @ValueSource(strings = {
        "docs/operate/helm.md", "helm/canvass/templates/NOTES.txt", "helm/canvass/files/preflight.sh"
    })
    void noCommandLeavesACheckOffOrRollsBackBlindly(String page) {
        assertThat(Chart.text(Chart.repository().resolve(page)))
                .doesNotContain("--set preflight.enabled=false", "--set preflight.url", "--set preflight.version", "--set updateStrategy")
                .doesNotContainPattern("helm rollback (kv|\\{\\{[^}]*}}) -n");
    }

    /** kubectl can wait without end for a deleted pod whose successor has the same name. */
    @Test
    void noDocumentedCommandWaitsWithoutALimit() throws IOException {
        Pattern waiting = Pattern.compile("kubectl (delete \\w+|wait|rollout status|drain) [^`&\\n]+");
        try (Stream<Path> docs = Files.walk(Chart.repository().resolve("docs")); Stream<Path> chart = Files.walk(Chart.source())) {
            List<String> commands = Stream.concat(docs, chart).filter(file -> file.toString().matches(".*\\.(md|txt|tpl|yaml|sh)"))
                    .flatMap(file -> waiting.matcher(Chart.text(file)).results()).map(MatchResult::group).toList();
            assertThat(commands).hasSizeGreaterThan(20).allMatch(command ->
                    command.contains("--wait=false") || (command.contains("--timeout=") && !command.matches("kubectl delete (pod|pvc).*")));
        }
    }

    @Test
    void everyLinkHasATarget() {
        for (Path page : pages()) {
            Path file = Chart.repository().resolve(page);
            Pattern.compile("]\\((?!http)([^)#]+)[^)]*\\)").matcher(Chart.text(file)).results().forEach(link ->
                    assertThat(Files.exists(file.resolveSibling(link.group(1)))).as("%s in %s", link.group(1), page).isTrue());
        }
    }

    /** Helm cannot read files outside a chart, so the chart has copies. */
    @Test
    void alertsAndDashboardMatchTheOriginals() {
        for (String file : List.of("alerts.yaml", "dashboard.json")) {
            assertThat(Chart.source().resolve("files").resolve(file))
                    .as("cp monitoring/%s helm/canvass/files/", file)
                    .hasSameTextualContentAs(Chart.repository().resolve("monitoring").resolve(file));
        }
    }

    @Test
    void theImageAndChartAgreeOnUserAndDataDirectory() {
        String image = Chart.text(Chart.repository().resolve("Dockerfile"));
        var security = Manifests.of("three-nodes").nodePod().getSecurityContext();
        assertThat(image).contains("USER " + security.getRunAsUser() + ":" + security.getRunAsGroup(), "VOLUME /data", "/kvctl");
        assertThat(Chart.text(Chart.repository().resolve("distribution/jvm.options")).lines()).as("the heap that the preflight assumes")
                .contains("-XX:MaxRAMPercentage=" + Manifests.of("three-nodes").preflightEnvironment(Map.of()).get("KVCTL_HEAP_PERCENT"));
        assertThat(image).containsPattern("KV_MEMORY_TOTAL=[1-9][0-9]%");
    }
}
