package io.canvass.kv.tools;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.node.support.files.ReferencePage;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import static org.assertj.core.api.Assertions.assertThat;

/** Generates {@code docs/reference/kvctl.md} from the commands' help texts. */
class KvctlReferenceTest {
    private static final Pattern DEFAULT_FROM_ENVIRONMENT = Pattern.compile("\\$\\{env:\\w+:-([^}]*)}");
    private static final Pattern SENTENCE_END = Pattern.compile("(?<=\\.) (?=[A-Z-])");

    @Test
    void thePageIsCurrent() throws IOException {
        // Without interpolation, so that the page does not depend on variables such as KVCTL_URL.
        CommandSpec root = Kvctl.commands().setInterpolateVariables(false).getCommandSpec();
        StringBuilder page = new StringBuilder("""
                # kvctl

                Run `bin/kvctl` in a checkout, or `java -jar canvass-kv-service.jar kvctl`. Without a URL, `bin/kvctl` looks for a node started by
                `bin/cluster`, then for a local node on ports 8080 to 8083.
                **`kvctl COMMAND --help` lists a command's options and rules.**

                Arguments keep their bytes in every locale, and `--` ends the options. Keys to read or write and lock names must be UTF-8, and a file name must be
                valid in the locale. Otherwise the command fails with status 2. Messages are always UTF-8.

                | Exit status | Meaning |
                |---|---|
                """);
        root.usageMessage().exitCodeList().forEach((status, meaning) -> page.append(ReferencePage.row(status, meaning)));

        page.append("\n## Commands\n\n");
        leaves(root).forEach(command -> page.append(line(command)));
        page.append("""

                ## Connection options

                They can also stand before the command. A [context](../operate/kvctl.md#contexts) saves them.

                """);
        commonOptions(root).forEach(page::append);

        assertThat(page).as("unexpanded variables").doesNotContain("${");
        ReferencePage.check("kvctl.md", page);
    }

    /** The options that most commands share. */
    private static List<String> commonOptions(CommandSpec root) {
        List<List<String>> commands = leaves(root).map(KvctlReferenceTest::options).toList();
        return commands.stream()
                .flatMap(List::stream)
                .distinct()
                .filter(option -> commands.stream().filter(own -> own.contains(option)).count() * 2 > commands.size())
                .toList();
    }

    private static Stream<CommandSpec> leaves(CommandSpec command) {
        return command.subcommands().isEmpty()
                ? Stream.of(command)
                : command.subcommands().values().stream()
                        .distinct()
                        .flatMap(sub -> leaves(sub.getCommandSpec()))
                        .sorted(Comparator.comparing(leaf -> leaf.qualifiedName()));
    }

    /** A command and the first sentence of its help. */
    private static String line(CommandSpec command) {
        String summary = SENTENCE_END.split(text(command.usageMessage().description()), 2)[0];
        assertThat(summary).as(command.qualifiedName()).endsWith(".");
        return "- `" + command.qualifiedName().substring(Kvctl.NAME.length() + 1) + "`: " + summary + "\n";
    }

    private static List<String> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
                .map(KvctlReferenceTest::item)
                .sorted()
                .toList();
    }

    private static String item(OptionSpec option) {
        String label = String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + option.paramLabel());
        String fallback = DEFAULT_FROM_ENVIRONMENT.matcher(option.defaultValueString()).replaceAll("$1");
        return "- `" + label + "`: " + text(option.description()).replace("${DEFAULT-VALUE}", fallback) + "\n";
    }

    private static String text(String[] lines) {
        return ReferencePage.text(String.join(" ", lines).replace("%n", " "));
    }
}
