package io.canvass.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that {@code conformance.md} names only existing tests, skips no rule and has correct totals. It cannot check
 * that a test really covers its row.
 */
class ConformanceTest {
    private static final Path PAGE = Path.of("src/test/resources/conformance.md");
    private static final Path SCRIPTS = Path.of("src/test/resources/raft");
    private static final List<Path> TESTS = List.of(
            Path.of("src/test/java"), Path.of("../kv-store/src/test/java"), Path.of("../kv-node/src/test/java"),
            Path.of("../kvctl/src/test/java"), Path.of("../kv-service/src/test/java"),
            Path.of("../tests/e2e/src/test/java"));

    private static final String PREVOTE = "Election rules";
    private static final String KIP = "KIP-996";
    private static final String BEHAVIOURS = "KRaft behaviours";
    private static final String HAZARDS = "Hazards";
    private static final String COUNTS = "Counts";
    private static final int LAST_BEHAVIOUR = 120;
    /** The number of hazards in each of the groups A to H in {@code conformance.md}. */
    private static final List<Integer> HAZARDS_PER_GROUP = List.of(38, 14, 7, 10, 16, 16, 8, 8);

    private static final Set<String> GROUPS_WITH_SCRIPTS = Set.of("A", "B", "F");

    private static final Pattern NAME = Pattern.compile("`([^`]+)`");

    private enum Kind {
        SHOWN,
        IN_PART,
        NOT_APPLICABLE,
        OPEN
    }

    /** @param section the heading above the row */
    private record Row(String section, List<String> cells) {
        String id() {
            return cells.getFirst();
        }

        String shownBy() {
            return cells.getLast();
        }

        List<String> names() {
            return NAME.matcher(shownBy()).results().map(found -> found.group(1)).toList();
        }

        Kind kind() {
            if (shownBy().startsWith("open: ")) {
                return Kind.OPEN;
            }
            if (shownBy().startsWith("n/a: ")) {
                return Kind.NOT_APPLICABLE;
            }
            return shownBy().contains("open: ") ? Kind.IN_PART : Kind.SHOWN;
        }
    }

    private final List<Row> rows = new ArrayList<>();

    ConformanceTest() throws IOException {
        String section = "";
        for (String line : Files.readAllLines(PAGE, UTF_8)) {
            if (line.startsWith("## ")) {
                section = line.substring(3);
            } else if (line.startsWith("| ") && !line.startsWith("| id ") && !line.startsWith("| source ")) {
                rows.add(new Row(section, List.of(line.substring(2, line.length() - 2).split(" \\| ", -1))));
            }
        }
    }

    private List<Row> rules() {
        return rows.stream().filter(row -> !row.section().equals(COUNTS)).toList();
    }

    private List<String> idsOf(String section) {
        return rows.stream().filter(row -> row.section().equals(section)).map(Row::id).toList();
    }

    @Test
    void everyTestThatIsNamedExists() throws IOException {
        Map<String, String> sources = sourcesByClass();
        assertThat(names(name -> !name.endsWith(".raft"))).isNotEmpty().allSatisfy(name -> {
            String[] parts = name.split("\\.", 2);
            assertThat(sources).containsKey(parts[0]);
            if (parts.length == 2) {
                assertThat(sources.getOrDefault(parts[0], "")).as("the source of " + parts[0]).contains("void " + parts[1] + "(");
            }
        });
    }

    /** If two packages have a class with the same name, the sources are concatenated. */
    private static Map<String, String> sourcesByClass() throws IOException {
        Map<String, String> sources = new HashMap<>();
        for (Path folder : TESTS) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    String name = String.valueOf(file.getFileName()).replace(".java", "");
                    sources.merge(name, Files.readString(file, UTF_8), String::concat);
                }
            }
        }
        return sources;
    }

    @Test
    void everyScriptThatIsNamedExists() {
        assertThat(names(name -> name.endsWith(".raft")))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(SCRIPTS.resolve(name)).isRegularFile());
    }

    private List<String> names(Predicate<String> which) {
        return rules().stream().flatMap(row -> row.names().stream()).filter(which).distinct().toList();
    }

    @Test
    void everyRowNamesATestOrExplainsWhyItHasNone() {
        assertThat(rules()).allSatisfy(row -> {
            assertThat(row.cells()).hasSize(3).noneMatch(String::isBlank);
            if (row.kind() == Kind.SHOWN || row.kind() == Kind.IN_PART) {
                assertThat(row.names()).as("the tests of " + row.id()).isNotEmpty();
            }
        });
    }

    @Test
    void everyBehaviourAndHazardIsListedOnce() {
        assertThat(idsOf(BEHAVIOURS))
                .containsExactlyElementsOf(numbers("", LAST_BEHAVIOUR));
        List<String> hazards = new ArrayList<>();
        for (int group = 0; group < HAZARDS_PER_GROUP.size(); group++) {
            hazards.addAll(numbers(Character.toString('A' + group), HAZARDS_PER_GROUP.get(group)));
        }
        assertThat(idsOf(HAZARDS)).containsExactlyElementsOf(hazards);
        assertThat(rules()).extracting(Row::id).doesNotHaveDuplicates();
    }

    /** Each hazard that concerns elections, leases or the log should be covered by a readable scenario. */
    @Test
    void everyHazardOfThreeGroupsHasAScriptOrSaysWhyItHasNone() {
        List<Row> hazards = rules().stream()
                .filter(row -> row.section().equals(HAZARDS) && GROUPS_WITH_SCRIPTS.contains(row.id().substring(0, 1)))
                .filter(row -> row.kind() == Kind.SHOWN || row.kind() == Kind.IN_PART)
                .toList();
        assertThat(hazards).isNotEmpty().allSatisfy(row -> assertThat(row.shownBy())
                .as("a script for " + row.id())
                .matches(shown -> shown.contains(".raft`") || shown.contains("no script: ")));
    }

    private static List<String> numbers(String prefix, int last) {
        return IntStream.rangeClosed(1, last).mapToObj(number -> prefix + number).toList();
    }

    @Test
    void theCountsAreRight() {
        List<Row> expected = new ArrayList<>();
        for (String section : List.of(PREVOTE, KIP, BEHAVIOURS, HAZARDS)) {
            expected.add(count(section, row -> row.section().equals(section)));
        }
        expected.add(count("all", row -> true));
        assertThat(rows.stream().filter(row -> row.section().equals(COUNTS))).containsExactlyElementsOf(expected);
    }

    private Row count(String name, Predicate<Row> which) {
        List<String> cells = new ArrayList<>(List.of(name));
        for (Kind kind : Kind.values()) {
            cells.add(Long.toString(rules().stream().filter(which).filter(row -> row.kind() == kind).count()));
        }
        return new Row(COUNTS, cells);
    }
}
