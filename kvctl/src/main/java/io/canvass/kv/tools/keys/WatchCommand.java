package io.canvass.kv.tools.keys;

import java.util.concurrent.CompletableFuture;

import io.canvass.client.CanvassClient;
import io.canvass.client.Watch;
import io.canvass.kv.tools.cli.Output;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl watch}. */
@Command(
        name = "watch",
        description = "Print each change of keys that begin with PREFIX, as one line of JSON, until it is interrupted or its reader"
                + " ends. A binary key or value is printed as key64 or value64. The deletion of a binary key may have replacement"
                + " characters instead.")
public final class WatchCommand extends StoreCommand {
    @Parameters(paramLabel = "PREFIX")
    private String prefix = "";

    @Option(
            names = "--initial",
            description = "First print the keys that exist. If changes were compacted before they were read, or the cluster was"
                    + " replaced, print all keys again, and a deletion for each key that no longer exists.")
    private boolean initial;

    @Option(names = "--json", hidden = true, description = "The output is always JSON.")
    boolean json;

    @Override
    int run(CanvassClient client) {
        CompletableFuture<RuntimeException> end = new CompletableFuture<>();
        ChangePrinter printer = new ChangePrinter(out(), end::complete);
        if (out() instanceof Output) {
            StandardOutput.whenClosed(() -> end.complete(Output.failure()));
        }
        try (Watch _ = initial ? client.watchWithInitial(prefix, printer) : client.watch(prefix, printer)) {
            throw end.join();
        }
    }
}
