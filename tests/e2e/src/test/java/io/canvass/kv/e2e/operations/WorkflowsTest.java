package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/** Reads GitHub's workflows, and checks what may run beside a secret and what must pass before a release. */
@Tag("full")
class WorkflowsTest {
    private static final Path GITHUB = Repository.root().resolve(".github");
    private static final String SEARCH = "./.github/workflows/advisories.yml";
    private static final Pattern PRIVILEGE = Pattern.compile("(?i)\\bsecrets\\b|\"write(-all)?\"");

    /** The only command of each job that has a secret or may write. */
    private static final Map<String, String> COMMANDS = Map.of(
            "settings", """
                    : "${IMAGE:?}" "${KEY:?}" "${MAINTAINERS:?}" "${MAVEN_UPLOAD_URL:?}" "${MAVEN_TOKEN:?}" \
                    "${SIGNING_KEY:?}\"""",
            "sign", """
                    .github/sign "${GITHUB_REF_NAME#v}" "$RUNNER_TEMP"/builds/build-{X64,ARM64} \
                    "$RUNNER_TEMP/release\"""",
            "publish", ".github/publish \"${GITHUB_REF_NAME#v}\" \"$RUNNER_TEMP/release\"");

    private final JsonNode release = read(GITHUB.resolve("workflows/release.yml")).path("jobs");

    WorkflowsTest() throws IOException {}

    @Test
    void onlyThreeJobsOfTheReleaseHaveASecretOrMayWrite() throws IOException {
        List<String> privileged = new ArrayList<>();
        for (Path file : definitions()) {
            JsonNode workflow = read(file);
            for (String key : workflow.propertyNames()) {
                if (!key.equals("jobs")) {
                    assertThat(workflow.path(key).toString()).as("%s", file).doesNotContainPattern(PRIVILEGE);
                }
            }
            if (workflow.has("jobs")) {
                assertThat(workflow.at("/permissions/contents").asString()).as("%s", file).isEqualTo("read");
            }
            workflow.path("jobs").properties().stream()
                    .filter(job -> PRIVILEGE.matcher(job.getValue().toString()).find())
                    .forEach(job -> privileged.add(file.getFileName() + " " + job.getKey()));
        }
        assertThat(privileged).containsExactly("release.yml settings", "release.yml sign", "release.yml publish");
    }

    @Test
    void aJobWithASecretRunsOnlyItsCommandAndGitHubsActionsForFiles() {
        COMMANDS.forEach((name, command) -> {
            JsonNode job = release.path(name);
            assertThat(job.propertyNames()).as(name)
                    .isSubsetOf("needs", "runs-on", "timeout-minutes", "permissions", "steps");
            assertThat(job.path("runs-on").asString()).startsWith("ubuntu-");
            assertThat(job.findValuesAsString("run")).as(name).containsExactly(command);
            for (JsonNode step : job.path("steps")) {
                assertThat(step.propertyNames()).as(name).isSubsetOf("name", "uses", "with", "run", "env");
                if (step.has("uses")) {
                    checkAction(step);
                }
            }
        });
    }

    private static void checkAction(JsonNode step) {
        String action = step.path("uses").asString();
        assertThat(action).matches("actions/(checkout|download-artifact|upload-artifact)@\\w+");
        assertThat(step.toString()).doesNotContainPattern(PRIVILEGE);
        if (action.startsWith("actions/checkout@")) {
            assertThat(step.has("with")).as("checks out something else than the tag").isFalse();
        } else {
            // In the checkout, a built file could replace a script.
            assertThat(step.at("/with/path").asString()).matches("\\$\\{\\{ runner.temp }}/\\w+");
        }
    }

    @Test
    void onlyTheSigningJobGetsTheKey() {
        assertThat(release.path("sign").toString()).contains("secrets.SIGNING_KEY");
        assertThat(release.path("publish").toString()).doesNotContain("SIGNING_");
        assertThat(release.path("settings").toString().replaceAll("secrets\\.\\w+ != ''", ""))
                .doesNotContainPattern(PRIVILEGE);
    }

    @Test
    void signingAndPublishingWaitForTheTestsAndTheSearchForAdvisories() {
        assertThat(needs("publish")).contains("sign");
        assertThat(needs("sign")).contains("tests", "build", "advisories");
        assertThat(needs("advisories")).contains("build");
        // Either would let a job run, or pass, after a failure.
        assertThat(release.findValues("if")).isEmpty();
        assertThat(release.findValues("continue-on-error")).isEmpty();
    }

    @Test
    void theReleaseAndTheNightlyWorkflowRunOneSearch() throws IOException {
        assertThat(release.at("/advisories/uses").asString()).isEqualTo(SEARCH);
        assertThat(read(GITHUB.resolve("workflows/nightly.yml")).findValuesAsString("uses")).contains(SEARCH);
        JsonNode search = read(Repository.root().resolve(SEARCH));
        assertThat(search.findValuesAsString("run")).singleElement().asString()
                .contains("grype \"sbom:$sbom\" --config .github/grype.yaml || status=1", "exit \"$status\"");
        assertThat(search.findValues("if")).isEmpty();
        assertThat(search.findValues("continue-on-error")).isEmpty();
        assertThat(read(GITHUB.resolve("grype.yaml")).path("fail-on-severity").asString()).isEqualTo("high");
    }

    @Test
    void theActionsAndProgramsOfThirdPartiesArePinned() throws IOException {
        for (Path file : definitions()) {
            JsonNode definition = read(file);
            assertThat(definition.findValuesAsString("uses")).as("%s", file)
                    .allMatch(action -> action.matches("\\./.*|actions/.*|.*@[0-9a-f]{40}"));
            assertThat(definition.findValues("programs").stream().filter(JsonNode::isString)).as("%s", file)
                    .allMatch(programs -> programs.asString().matches("([\\w-]+=\\d+\\.\\d+\\.\\d+ ?)+"));
        }
    }

    @Test
    void noRuleHidesAnAdvisoryInTheNettyOfTheEtcdPort() throws IOException {
        String sbom = Files.readString(Repository.root().resolve("scripts/lib/release/embedded-libraries.jq"));
        for (JsonNode rule : read(GITHUB.resolve("grype.yaml")).path("ignore")) {
            assertThat(rule.path("vulnerability").asString()).as("%s", rule).isNotBlank();
            assertThat(rule.path("reason").asString()).as("%s", rule).isNotBlank();
            JsonNode library = rule.path("package");
            // Grype reads a name as a pattern.
            if (!library.has("name") || library.path("name").asString().matches(".*(netty|[^\\w@/-]).*")) {
                assertThat(library.path("version").asString()).as("%s", rule).isNotBlank();
                assertThat(sbom).as("%s", rule).contains("value: \"" + library.path("location").asString() + "\"");
            }
        }
    }

    /** The jobs of the release that must have passed before this one starts. */
    private Set<String> needs(String job) {
        JsonNode direct = release.path(job).path("needs");
        Set<String> all = new HashSet<>();
        (direct.isString() ? Stream.of(direct) : direct.valueStream()).map(JsonNode::asString).forEach(name -> {
            all.add(name);
            all.addAll(needs(name));
        });
        return all;
    }

    /** The workflows and our own actions. */
    private static List<Path> definitions() throws IOException {
        try (Stream<Path> files = Files.walk(GITHUB)) {
            return files.filter(file -> !GITHUB.equals(file.getParent()) && file.toString().matches(".*\\.ya?ml"))
                    .sorted()
                    .toList();
        }
    }

    private static JsonNode read(Path file) throws IOException {
        Object content = new Yaml().load(Files.readString(file));
        return JsonMapper.shared().valueToTree(content);
    }
}
