package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.Shell;
import io.canvass.kv.e2e.harness.Repository;
import io.canvass.kv.tools.Kvctl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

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
        "docs/reference/configuration.md", "docs/reference/errors.md", "docs/reference/metrics.md",
        "helm/canvass/values.yaml", "kv-service/src/main/resources/openapi.yaml"})
    void noNameIsGone(String file) throws IOException {
        Shell.Result released =
                Shell.run(Repository.root(), Duration.ofMinutes(1), List.of("git", "show", RELEASE + ":" + file));
        Set<String> gone = names(file, released.out());
        assertThat(gone).as("the names of the release. %s", released.err()).hasSizeGreaterThan(20);

        gone.removeAll(names(file, Files.readString(Repository.root().resolve(file))));
        assertThat(gone).as("names that are gone").isEmpty();
    }

    /**
     * The manual leaves the options to {@code --help}, so a file has those of the release, after its commit. After a
     * release, {@code -Dcanvass.reference.write=true} records the current ones.
     */
    @Test
    void noCommandOrOptionOfKvctlIsGoneWithoutAStepInTheChangelog() throws IOException {
        Path file = Repository.root().resolve("tests/e2e/src/test/resources/released-kvctl.txt");
        List<String> released = Files.readAllLines(file);
        String changelog = Files.readString(Repository.root().resolve("CHANGELOG.md"));
        List<String> current = arguments(Kvctl.commands().getCommandSpec()).sorted().toList();

        assertThat(released.stream().skip(1)).hasSizeGreaterThan(500)
                .filteredOn(name -> !current.contains(name)).as("names that are gone")
                .allSatisfy(name -> assertThat(changelog).contains("`" + name + "` is removed"));
        if (Boolean.getBoolean("canvass.reference.write") && !released.getFirst().equals(RELEASE)) {
            Files.write(file, Stream.concat(Stream.of(RELEASE), current.stream()).toList());
        }
        assertThat(Files.readAllLines(file).getFirst()).as("the release of %s", file).isEqualTo(RELEASE);
    }

    /** Each command, alone and with each of its parameters and of its options' names. */
    private static Stream<String> arguments(CommandSpec command) {
        if (!command.subcommands().isEmpty()) {
            return command.subcommands().values().stream().distinct().flatMap(sub -> arguments(sub.getCommandSpec()));
        }
        Stream<String> own = Stream.concat(
                command.positionalParameters().stream().map(PositionalParamSpec::paramLabel),
                command.options().stream().flatMap(option -> Stream.of(option.names())));
        return Stream.concat(Stream.of(command.qualifiedName()), own.map(name -> command.qualifiedName() + " " + name));
    }

    private static Set<String> names(String file, String text) {
        Set<String> names = new TreeSet<>();
        if (file.endsWith(".yaml")) {
            addPaths("", new Yaml().load(text), names);
            return names;
        }
        for (String line : text.lines().toList()) {
            Matcher entry = ENTRY.matcher(line);
            if (entry.lookingAt()) {
                names.add(entry.group(1));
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
