package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Every name that the last release documented still exists. Other tests check that these files describe the current
 * code.
 */
@Tag("gate")
class ReleasedNamesTest {
    private static final String RELEASE = Repository.lastRelease();
    /** The first quoted word of a table's row or a list's item. */
    private static final Pattern ENTRY = Pattern.compile("[|-] (?:[0-9]+ \\| )?`([^` ]+)");
    private static final Set<String> PROSE = Set.of("description", "summary", "example", "examples");

    @ParameterizedTest
    @ValueSource(strings = {
        "docs/reference/configuration.md", "docs/reference/errors.md", "docs/reference/kvctl.md",
        "docs/reference/metrics.md", "helm/canvass/values.yaml", "kv-service/src/main/resources/openapi.yaml"})
    void noNameIsGone(String file) throws IOException {
        Shell.Result released =
                Shell.run(Repository.root(), Duration.ofMinutes(1), List.of("git", "show", RELEASE + ":" + file));
        Set<String> gone = names(file, released.out());
        assertThat(gone).as("the names of the release. %s", released.err()).hasSizeGreaterThan(20);

        gone.removeAll(names(file, Files.readString(Repository.root().resolve(file))));
        assertThat(gone).as("names that are gone").isEmpty();
    }

    private static Set<String> names(String file, String text) {
        Set<String> names = new TreeSet<>();
        if (file.endsWith(".yaml")) {
            addPaths("", new Yaml().load(text), names);
            return names;
        }
        String command = "";
        for (String line : text.lines().toList()) {
            Matcher entry = ENTRY.matcher(line);
            if (line.startsWith("## kvctl ")) {
                command = line;
                names.add(command);
            } else if (entry.lookingAt()) {
                names.add(command + " " + entry.group(1));
            }
        }
        return names;
    }

    private static void addPaths(String path, Object node, Set<String> paths) {
        if (node instanceof Map<?, ?> map) {
            // Parameters are items of a list, and differ by their name or by what they refer to.
            String own = path + (map.get("name") instanceof String name && map.containsKey("in") ? "/" + name : "");
            map.forEach((key, value) -> {
                if (!PROSE.contains(key.toString())) {
                    paths.add(own + "/" + key + (key.equals("$ref") ? "=" + value : ""));
                    addPaths(own + "/" + key, value, paths);
                }
            });
        } else if (node instanceof List<?> items) {
            items.forEach(item -> addPaths(path, item, paths));
        }
    }
}
