package io.canvass.kv.e2e;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.suite.api.SelectClasses;

import static org.assertj.core.api.Assertions.assertThat;

/** Only its tag decides when a test runs. These checks find a test that would run in another tier, twice or never. */
class TiersTest {
    private static final int MAX_GATE_SECONDS = 15;
    private static final String GATE_TAG = "Tag[(]\"gate\"";
    private static final List<Class<?>> CLASSES = ReflectionSupport.findAllClassesInPackage(
            TiersTest.class.getPackageName(), type -> type.getEnclosingClass() == null, _ -> true);

    @Test
    void everyTagIsKnown() {
        assertThat(grep("-ohE", "@(net.jqwik.api.)?Tag[(][^)]*", ".").map(found -> found.replaceAll(".*[(]|\"", "")))
                .containsOnly("gate", "full", "long", "timed", "alone");
    }

    @Test
    void theModulesThatVerifyLeavesOutHaveNoTestWithoutATag() {
        assertThat(grep("-L", "^@Tag", "tests"))
                .isNotEmpty()
                .filteredOn(file -> file.matches(".*(Test|IT)[.]java"))
                .allMatch(file -> file.startsWith("tests/e2e/") || file.startsWith("tests/release-user/"));
    }

    @Test
    void onlyTheModulesThatTheGateBuildsHaveItsTag() throws IOException {
        String profile = read("pom.xml").split("<id>gate</id>", 2)[1].split("</profile>", 2)[0];

        assertThat(grep("-lE", GATE_TAG, "tests").map(file -> file.replaceFirst("/src/.*", "")).distinct())
                .isNotEmpty()
                .allMatch(module -> module.equals("tests/e2e") || profile.contains("<module>" + module + "</module>"));
    }

    @Test
    void aClassOfTheGateTestsAPromiseOrHasAShortRecordedTime() throws IOException {
        List<String> promised = promisedInTheGate();
        List<String[]> recorded = read("tests/gate.txt").lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" ", 2))
                .toList();

        assertThat(classNames(grep("-lE", GATE_TAG, ".")).filter(name -> !promised.contains(name)))
                .as("the classes of tests/gate.txt. Give a new class the tag full, or record its time there")
                .containsExactlyInAnyOrderElementsOf(recorded.stream().map(line -> line[0]).toList());
        assertThat(recorded).allSatisfy(line ->
                assertThat(Integer.parseInt(line[1])).as("seconds of %s", line[0]).isBetween(1, MAX_GATE_SECONDS));
    }

    @Test
    void theGateRunsTheClassesThatTheManualNamesForIt() throws IOException {
        Stream<String> untagged = classNames(grep("-L", "^@Tag", ".")).filter(name -> name.matches(".*(Test|IT)"));

        assertThat(Stream.concat(untagged, classNames(grep("-lE", GATE_TAG, ".")))).containsAll(promisedInTheGate());
    }

    @Test
    void everyEndToEndTestIsStartedInExactlyOneWay() {
        List<Class<?>> inSuites = CLASSES.stream()
                .flatMap(type -> AnnotationSupport.findAnnotation(type, SelectClasses.class).stream())
                .flatMap(suite -> Stream.of(suite.value()))
                .toList();

        assertThat(CLASSES).filteredOn(TiersTest::hasTests).isNotEmpty().allSatisfy(type -> {
            boolean byMaven = type.getSimpleName().matches(".*(Test|IT)");
            boolean alone = Stream.of(type.getAnnotationsByType(Tag.class)).map(Tag::value).anyMatch("alone"::equals);
            boolean byTestHosts = type.getSimpleName().equals("InstalledCluster");
            assertThat(List.of(byMaven, inSuites.contains(type), alone, byTestHosts)).containsOnlyOnce(true);
        });
    }

    /** The column "In the gate" of testing.md. */
    private static List<String> promisedInTheGate() throws IOException {
        return read("docs/design/testing.md").split("In the gate [|]", 2)[1].lines().skip(2)
                .takeWhile(row -> row.startsWith("|"))
                .flatMap(row -> Pattern.compile("\\w+").matcher(row.split("[|]", -1)[2]).results())
                .map(MatchResult::group)
                .toList();
    }

    private static Stream<String> classNames(Stream<String> files) {
        return files.map(file -> file.replaceAll(".*/|[.]java$", ""));
    }

    private static String read(String file) throws IOException {
        return Files.readString(Repository.root().resolve(file));
    }

    private static boolean hasTests(Class<?> type) {
        return !Modifier.isAbstract(type.getModifiers())
                && !AnnotationSupport.findAnnotatedMethods(type, Testable.class, HierarchyTraversalMode.TOP_DOWN)
                        .isEmpty();
    }

    private static Stream<String> grep(String option, String pattern, String folder) {
        List<String> command = List.of(
                "grep", "-r", "--include=*.java", "--exclude-dir=target", "--exclude-dir=.?*", option, pattern, folder);
        return Shell.run(Repository.root(), Duration.ofMinutes(1), command).out().lines();
    }
}
