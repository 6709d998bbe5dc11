package io.canvass.kv.tools.keys;

import java.io.PrintWriter;
import java.util.concurrent.Callable;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.kv.tools.cli.ClientFailures;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.Output;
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
            throw ClientFailures.explain(e);
        }
    }
}
