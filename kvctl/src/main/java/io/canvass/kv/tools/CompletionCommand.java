package io.canvass.kv.tools;

import java.io.PrintWriter;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ToolException;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "completion", description = "Print the script with which a shell completes commands and options.")
final class CompletionCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Parameters(paramLabel = "SHELL", description = "bash, zsh or fish.")
    private String shell = "";

    @Override
    public void run() {
        PrintWriter out = Output.of(spec);
        switch (shell) {
            case "bash", "zsh" -> out.println(AutoComplete.bash(Kvctl.NAME, Kvctl.commands()));
            case "fish" -> fish(out);
            default -> throw new ToolException(ExitStatus.USAGE, "SHELL must be bash, zsh or fish, not '" + shell + "'.");
        }
    }

    /** picocli has no script for fish. */
    private static void fish(PrintWriter out) {
        out.println("""
                function __kvctl_words_match --argument-names pattern
                    set -l words (commandline -opc)
                    argparse --ignore-unknown json url=+ context= ca= cert= key= token-file= timeout= -- $words[2..] 2>/dev/null
                    and string match -qr -- $pattern "kvctl $argv "
                end""");
        fish(out, Kvctl.commands().getCommandSpec());
    }

    private static void fish(PrintWriter out, CommandSpec command) {
        String complete = "complete -c kvctl -n '__kvctl_words_match \"^" + command.qualifiedName()
                + (command.subcommands().isEmpty() ? " " : " +\\z") + "\"'";
        command.options().stream()
                .filter(option -> !option.hidden())
                .forEach(option -> out.println(complete + " -l " + option.longestName().substring(2) + (option.arity().min() > 0 ? " -r" : "")));
        command.subcommands().forEach((name, subcommand) -> {
            out.println(complete + " -f -a " + name);
            fish(out, subcommand.getCommandSpec());
        });
    }
}
