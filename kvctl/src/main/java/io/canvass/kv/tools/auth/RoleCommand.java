package io.canvass.kv.tools.auth;

import java.util.List;
import java.util.Map;
import java.util.Set;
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

/** {@code kvctl role}. */
@Command(name = "role", description = "Roles, which give rights to tokens.", synopsisSubcommandLabel = "COMMAND")
public final class RoleCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Command(name = "list", description = "List the roles and their rights.")
    void list(@Mixin ClusterOptions.WithJson cluster) {
        try (Session session = cluster.session()) {
            listing(cluster).addAll(AuthApi.pages(session, AuthApi.ROLES), "items").end();
        }
    }

    @Command(name = "show", description = "Show a role. Exit status 1 if it does not exist.")
    void show(@Mixin ClusterOptions.WithJson cluster, @Parameters(paramLabel = "NAME") String name) {
        try (Session session = cluster.session()) {
            JsonNode role = session.call(client -> client.get(AuthApi.existing(client, AuthApi.ROLES, name)));
            listing(cluster).add(role).end();
        }
    }

    @Command(name = "set", description = "Create a role, or replace all its rights. The change applies to every token that has the role.")
    void set(@Mixin ClusterOptions.WithJson cluster, @Mixin Rights rights, @Parameters(paramLabel = "NAME") String name) {
        if (rights.json().isEmpty()) {
            throw new ToolException(ExitStatus.USAGE, "Give the role at least one right, such as --read app/.");
        }
        try (ClusterClient client = cluster.client()) {
            String path = AuthApi.path(AuthApi.ROLES, name);
            Set<String> wanted =
                    rights.json().stream().map(right -> Rights.text(List.of(right))).collect(Collectors.toSet());
            List<JsonNode> removed = client.getAnyStatus(path).json().path("rights").valueStream()
                    .filter(right -> !wanted.contains(Rights.text(List.of(right)))).toList();
            ClusterClient.Answer answer = client.change("PUT", path, Map.of("rights", rights.json()));
            AuthApi.report(spec, cluster, answer, (answer.status() == 201 ? "Created" : "Replaced") + " the role " + name + ": " + Rights.text(rights.json()));
            if (!removed.isEmpty()) {
                (cluster.json() ? spec.commandLine().getErr() : Output.of(spec))
                        .println("Removed from every token with this role: " + Rights.text(removed));
            }
        }
    }

    @Command(name = "delete", description = "Delete a role that is not in use.")
    void delete(@Mixin ClusterOptions.WithJson cluster, @Parameters(paramLabel = "NAME") String name) {
        try (ClusterClient client = cluster.client()) {
            String path = AuthApi.existing(client, AuthApi.ROLES, name);
            AuthApi.report(spec, cluster, client.change("DELETE", path, Map.of()), "Deleted the role " + name + ".");
        }
    }

    private Listing listing(ClusterOptions.WithJson cluster) {
        return new Listing(
                Output.of(spec), cluster, role -> List.of(ApiJson.cell(role, "name"), Rights.text(role.path("rights").values())), "NAME", "RIGHTS");
    }
}
