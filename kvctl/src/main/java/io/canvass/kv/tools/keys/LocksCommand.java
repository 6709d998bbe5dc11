package io.canvass.kv.tools.keys;

import java.nio.charset.StandardCharsets;
import java.util.List;

import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.Listing;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.Session;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kvctl locks}. */
@Command(name = "locks", description = "List the held locks whose names begin with PREFIX.")
public final class LocksCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Default: all locks.")
    private String prefix = "";

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Override
    public void run() {
        String path = "/v1/locks?limit=" + Session.PAGE_ITEMS
                + (prefix.isEmpty() ? "" : "&prefix64=" + ApiJson.base64url(prefix.getBytes(StandardCharsets.UTF_8)));
        try (Session session = cluster.session()) {
            new Listing(Output.of(spec), cluster,
                    lock -> List.of(Printable.key(ApiJson.bytes(lock, "name")), ApiJson.cell(lock, "owner"),
                            ApiJson.cell(lock, "token"), ApiJson.cell(lock, "lease"), ApiJson.cell(lock, "waiters")),
                    "NAME", "OWNER", "TOKEN", "LEASE", "WAITERS").addAll(session.pages(path), "items").end();
        }
    }
}
