package io.canvass.kv.tools;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.node.support.files.ReferencePage;
import org.junit.jupiter.api.Test;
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
                `bin/cluster`, then for a local node on ports 8080 to 8083.
                `kvctl COMMAND --help` prints the same text as this page.

                Arguments must be UTF-8 without U+FFFD, or the command fails with status 2. Pass a binary value with `put -f`. If you run the jar directly,
                arguments beyond ASCII need a UTF-8 locale, such as `LC_ALL=C.UTF-8`. `--` ends the options. Messages are always UTF-8.

                | Exit status | Meaning |
                |---|---|
                """);
        root.usageMessage().exitCodeList().forEach((status, meaning) -> page.append(ReferencePage.row(status, meaning)));

        page.append("\nPush, pull and undo have [three more statuses](../operate/kvctl.md#exit-statuses).\n");
        page.append("\n## Commands\n");
        List<String> common = commonOptions(root);
        leaves(root).forEach(command -> page.append(section(command, common)));
        page.append("""

                ## Connection options

                Most commands take these options, also before the command's name. A [context](../operate/kvctl.md#contexts) saves them.

                """);
        common.forEach(page::append);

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

    /** A command with its help, and with the parameters and options that are its own. */
    private static String section(CommandSpec command, List<String> common) {
        String description = text(command.usageMessage().description());
        assertThat(description).as(command.qualifiedName()).endsWith(".");
        String items = Stream.concat(
                command.positionalParameters().stream().filter(one -> one.description().length > 0)
                        .map(one -> "- `" + one.paramLabel() + "`: " + text(one.description()) + "\n"),
                options(command).stream().filter(option -> !common.contains(option))).collect(Collectors.joining());
        String parameters = command.positionalParameters().stream().map(one -> " " + one.paramLabel())
                .collect(Collectors.joining());
        return "\n### " + command.qualifiedName().substring(Kvctl.NAME.length() + 1) + parameters + "\n\n" + description
                + "\n" + (items.isEmpty() ? "" : "\n" + items);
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
