package io.canvass.kv.tools.auth;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.Listing;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Session;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code kvctl token}. */
@Command(
        name = "token",
        description = "Tokens, with which people and applications authenticate.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {CreateTokenCommand.class, RotateTokenCommand.class})
public final class TokenCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Command(name = "list", description = "List the tokens with their roles and expiry. The cluster does not store their secrets.")
    void list(@Mixin ClusterOptions.WithJson cluster) {
        try (Session session = cluster.session()) {
            listing(cluster).addAll(AuthApi.pages(session, AuthApi.TOKENS), "items").end();
        }
    }

    @Command(name = "show", description = "Show a token's roles and expiry. Exit status 1 if it does not exist.")
    void show(@Mixin ClusterOptions.WithJson cluster, @Parameters(paramLabel = "NAME") String name) {
        try (Session session = cluster.session()) {
            JsonNode token = session.call(client -> client.get(AuthApi.existing(client, AuthApi.TOKENS, name)));
            listing(cluster).add(token).end();
        }
    }

    @Command(name = "revoke", description = "Delete a token. Its roles stay.")
    void revoke(@Mixin ClusterOptions.WithJson cluster, @Parameters(paramLabel = "NAME") String name) {
        try (ClusterClient client = cluster.client()) {
            String path = AuthApi.existing(client, AuthApi.TOKENS, name);
            AuthApi.report(spec, cluster, client.change("DELETE", path, Map.of()), "Revoked the token " + name + ".");
        }
    }

    private Listing listing(ClusterOptions.WithJson cluster) {
        return new Listing(Output.of(spec), cluster, TokenCommand::cells, "NAME", "ROLES", "CREATED", "EXPIRES");
    }

    private static List<String> cells(JsonNode token) {
        String roles = token.path("roles").valueStream().map(JsonNode::asString).collect(Collectors.joining(","));
        return List.of(ApiJson.cell(token, "name"), roles.isEmpty() ? "-" : roles, AuthApi.time(token, "createdAt"), AuthApi.expiry(token));
    }
}
