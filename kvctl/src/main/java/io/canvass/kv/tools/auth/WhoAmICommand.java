package io.canvass.kv.tools.auth;

import java.util.List;

import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.Listing;
import io.canvass.kv.tools.cli.Output;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code kvctl whoami}. */
@Command(name = "whoami", description = "Show the node in use, and your principal and rights there.")
public final class WhoAmICommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Override
    public void run() {
        try (ClusterClient client = cluster.client()) {
            new Listing(Output.of(spec), cluster, caller -> cells(client.url(), caller), "URL", "PRINCIPAL", "EXPIRES", "RIGHTS")
                    .add(client.get("/v1/auth/whoami").object())
                    .end();
        }
    }

    private static List<String> cells(String url, JsonNode caller) {
        return List.of(url, ApiJson.cell(caller, "principal"), AuthApi.expiry(caller),
                caller.path("authentication").asBoolean(true) ? Rights.text(caller.path("rights").values()) : "all (authentication is off)");
    }
}
