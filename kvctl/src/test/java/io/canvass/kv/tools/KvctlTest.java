package io.canvass.kv.tools;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.tools.cli.ExitStatus;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

import static org.assertj.core.api.Assertions.assertThat;

class KvctlTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void aLeadingWordSelectsKvctlAndALeadingOptionStartsANode() {
        assertThat(Kvctl.isCommand("kvctl", "status")).isTrue();
        assertThat(Kvctl.isCommand("status")).isTrue();
        assertThat(Kvctl.isCommand("--help")).isTrue();
        assertThat(Kvctl.isCommand("--server.port=8081", "status")).isFalse();
        assertThat(Kvctl.isCommand()).isFalse();
    }

    @Test
    void anUnknownCommandIsAUsageErrorAndStartsNoNode() {
        assertThat(Kvctl.isCommand("statu")).isTrue();
        assertThat(run("statu")).isEqualTo(ExitStatus.USAGE);
        assertThat(err.toString()).contains("'statu'", "kvctl status");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void theKvctlPrefixIsAcceptedAndHelpListsExitStatuses() {
        assertThat(run("kvctl", "--help")).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("Usage: kvctl").contains("Exit status:");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void eachCommandShowsItsHelp() {
        List<String> commands = new ArrayList<>();
        collect("", Kvctl.commands(), commands);
        assertThat(commands).contains("member", "member rejoin", "leader", "leader transfer", "snapshot save", "status");
        for (String command : commands) {
            out.getBuffer().setLength(0);
            assertThat(run((command + " --help").split(" "))).as("%s: %s", command, err).isEqualTo(ExitStatus.DONE);
            assertThat(out.toString()).as(command).startsWith("Usage: kvctl " + command);
        }
        assertThat(err.toString()).isEmpty();
    }

    private static void collect(String parent, CommandLine command, List<String> names) {
        command.getSubcommands().forEach((name, subcommand) -> {
            names.add(parent + name);
            collect(parent + name + " ", subcommand, names);
        });
    }

    @Test
    void aMissingCommandIsAUsageError() {
        assertThat(run("kvctl")).isEqualTo(ExitStatus.USAGE);
    }

    private int run(String... args) {
        return Kvctl.run(new PrintWriter(out, true), new PrintWriter(err, true), args);
    }
}
