package io.canvass.kv.tools.auth;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Listing;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code kvctl identity}. */
@Command(
        name = "identity",
        description = "Identities, which give roles to the JWTs that have certain claims.",
        synopsisSubcommandLabel = "COMMAND")
public final class IdentityCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Command(name = "set", description = "Create or replace an identity.")
    void set(
            @Mixin ClusterOptions.WithJson cluster,
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--issuer", paramLabel = "ISSUER", required = true,
                    description = "A name in the nodes' kv.security.issuers.") String issuer,
            @Option(names = "--claim", paramLabel = "NAME=VALUE", required = true,
                    description = "A claim that a token must have. Repeat it to require several.") List<String> claims,
            @Option(names = "--role", paramLabel = "ROLE", required = true, split = ",",
                    description = "The roles that such a token gets.") List<String> roles) {
        Map<String, String> required = new TreeMap<>();
        for (String claim : claims) {
            String[] parts = claim.split("=", 2);
            if (parts.length < 2 || required.put(parts[0], parts[1]) != null) {
                throw new ToolException(ExitStatus.USAGE, "Give each --claim as NAME=VALUE, and each name only once.");
            }
        }
        change(cluster, "PUT", name, Map.of("issuer", issuer, "claims", required, "roles", roles), "Saved");
    }

    @Command(name = "delete", description = "Delete an identity. Its callers lose its roles at once.")
    void delete(@Mixin ClusterOptions.WithJson cluster, @Parameters(paramLabel = "NAME") String name) {
        change(cluster, "DELETE", name, Map.of(), "Deleted");
    }

    @Command(name = "list", description = "List the identities with their claims and roles.")
    void list(@Mixin ClusterOptions.WithJson cluster) {
        try (Session session = cluster.session()) {
            String[] columns = {"NAME", "ISSUER", "CLAIMS", "ROLES", "EXPIRES", "PROBLEM"};
            new Listing(Output.of(spec), cluster, IdentityCommand::cells, columns)
                    .addAll(AuthApi.pages(session, AuthApi.IDENTITIES), "items")
                    .end();
        }
    }

    private void change(ClusterOptions.WithJson cluster, String method, String name, Map<String, ?> body, String done) {
        try (ClusterClient client = cluster.client()) {
            String path = method.equals("DELETE")
                    ? AuthApi.existing(client, AuthApi.IDENTITIES, name)
                    : AuthApi.path(AuthApi.IDENTITIES, name);
            ClusterClient.Answer answer = client.change(method, path, body);
            AuthApi.report(spec, cluster, answer, done + " the identity " + name + ".");
        }
    }

    private static List<String> cells(JsonNode identity) {
        String roles = identity.path("roles").valueStream().map(JsonNode::asString).collect(Collectors.joining(","));
        String status = identity.has("missingClaim")
                ? "matches nothing; also require " + ApiJson.cell(identity, "missingClaim")
                : ApiJson.cell(identity, "warning");
        return List.of(ApiJson.cell(identity, "name"), ApiJson.cell(identity, "issuer"),
                identity.path("claims").toString(), roles.isEmpty() ? "-" : roles, AuthApi.expiry(identity), status);
    }
}
