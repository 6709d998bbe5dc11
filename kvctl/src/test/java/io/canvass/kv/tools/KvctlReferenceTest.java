package io.canvass.kv.tools;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.node.support.files.ReferencePage;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import static org.assertj.core.api.Assertions.assertThat;

/** Generates {@code docs/reference/kvctl.md} from the commands' help texts. */
class KvctlReferenceTest {
    private static final Pattern DEFAULT_FROM_ENVIRONMENT = Pattern.compile("\\$\\{env:\\w+:-([^}]*)}");

    @Test
    void thePageIsCurrent() throws IOException {
        // Without interpolation, so that the page does not depend on variables such as KVCTL_URL.
        CommandSpec root = Kvctl.commands().setInterpolateVariables(false).getCommandSpec();
        StringBuilder page = new StringBuilder("""
                # kvctl

                Run `bin/kvctl` in a checkout, or `java -jar canvass-kv-service.jar kvctl`. Without a URL, `bin/kvctl` looks for a node started by
                `bin/cluster`, then for a local node on ports 8080 to 8083. Every command has `--help`.

                Arguments keep their bytes in every locale, and `--` ends the options. Keys to read or write and lock names must be UTF-8, and a file name must be
                valid in the locale. Otherwise the command fails with status 2. Messages are always UTF-8.

                | Exit status | Meaning |
                |---|---|
                """);
        root.usageMessage().exitCodeList().forEach((status, meaning) -> page.append(ReferencePage.row(status, meaning)));

        List<String> common = commonOptions(root);
        page.append("\n## Connection options\n\nThey can also stand before the command. A [context](../operate/kvctl.md#contexts) saves them.\n\n")
                .append(String.join("", common));
        leaves(root).forEach(command -> page.append(section(command, common)));

        assertThat(page).as("unexpanded variables").doesNotContain("${");
        ReferencePage.check("kvctl.md", page);
    }

    /** Options that most commands share are listed once. */
    private static List<String> commonOptions(CommandSpec root) {
        List<List<String>> commands = leaves(root).map(KvctlReferenceTest::arguments).toList();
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

    private static String section(CommandSpec command, List<String> common) {
        List<String> arguments = new ArrayList<>(arguments(command));
        if (command.findOption("--url") != null) {
            String missing = Stream.of("--json", "--timeout").filter(name -> command.findOption(name) == null).collect(Collectors.joining("` and `"));
            arguments.removeAll(common);
            arguments.add("- [Connection options](#connection-options)" + (missing.isEmpty() ? "" : ", without `" + missing + "`") + "\n");
        }
        return "\n## " + command.qualifiedName() + "\n\n" + text(command.usageMessage().description()) + "\n\n"
                + String.join("", arguments);
    }

    private static List<String> arguments(CommandSpec command) {
        return Stream.concat(
                        command.positionalParameters().stream().map(parameter -> item(parameter.paramLabel(), parameter)),
                        command.options().stream()
                                .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
                                .map(option -> item(label(option), option))
                                .sorted())
                .toList();
    }

    private static String label(OptionSpec option) {
        return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + option.paramLabel());
    }

    private static String item(String label, ArgSpec argument) {
        String fallback = DEFAULT_FROM_ENVIRONMENT.matcher(argument.defaultValueString()).replaceAll("$1");
        String description = text(argument.description()).replace("${DEFAULT-VALUE}", fallback);
        return "- `" + label + "`" + (argument.required() ? " (required)" : "")
                + (description.isEmpty() ? "" : ": " + description) + "\n";
    }

    private static String text(String[] lines) {
        return ReferencePage.text(String.join(" ", lines).replace("%n", " "));
    }
}
