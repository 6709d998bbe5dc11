package io.canvass.kv.tools.keys;

import java.io.PrintWriter;
import java.util.concurrent.Callable;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.UnavailableException;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that reads or writes keys. */
abstract class StoreCommand implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** @return the exit status */
    abstract int run(CanvassClient client) throws Exception;

    /** Validates the arguments before any node is contacted. */
    void check() {}

    final void print(String line) {
        out().println(line);
    }

    final PrintWriter out() {
        return Output.of(spec);
    }

    final CommandLine commandLine() {
        return spec.commandLine();
    }

    @Override
    public final Integer call() throws Exception {
        check();
        try (CanvassClient client = cluster.keyClient()) {
            return run(client);
        } catch (CanvassException e) {
            throw new ToolException(exitStatus(e), String.valueOf(e.getMessage()));
        }
    }

    private static int exitStatus(CanvassException failure) {
        if (failure.outcome() == CanvassException.Outcome.UNKNOWN) {
            return ExitStatus.UNKNOWN;
        }
        return failure instanceof UnavailableException ? ExitStatus.UNAVAILABLE : ExitStatus.REFUSED;
    }
}
