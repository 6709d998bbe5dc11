package io.canvass.kv.e2e;

import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.List;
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
