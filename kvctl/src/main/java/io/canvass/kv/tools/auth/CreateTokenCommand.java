package io.canvass.kv.tools.auth;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.store.model.Role;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code kvctl token create}. */
@Command(
        name = "create",
        description = "Create a token, and print its secret. Use --admin for an admin, and --prefix for an application. These rights"
                + " become a role with the token's name. An existing token, role or file is never changed.")
final class CreateTokenCommand extends SecretCommand {
    @Mixin
    private Rights rights = new Rights();

    @Option(names = "--role", paramLabel = "ROLE", split = ",", description = "Existing roles, separated by commas.")
    private Set<String> roles = new LinkedHashSet<>();

    @Override
    ClusterClient.Answer issue(ClusterClient client, Map<String, Object> body) {
        if (roles.isEmpty() && rights.json().isEmpty()) {
            throw new ToolException(ExitStatus.USAGE, "Give the token rights, such as --admin or --prefix app/, or a --role.");
        }
        if (AuthApi.find(client, AuthApi.path(AuthApi.TOKENS, name)).isPresent()) {
            throw new ToolException(ExitStatus.REFUSED, "The token " + name + " exists. Nothing was done. For a new secret, use"
                    + " 'kvctl token rotate " + name + "'.");
        }
        boolean createdRole = !rights.json().isEmpty() && addOwnRole(client);
        body.put("name", name);
        body.put("roles", roles);
        try {
            return client.change("POST", AuthApi.TOKENS, body);
        } catch (ToolException e) {
            throw createdRole ? withoutOwnRole(client, e) : e;
        }
    }

    /** @return whether the role is new */
    private boolean addOwnRole(ClusterClient client) {
        roles.add(name);
        String path = AuthApi.path(AuthApi.ROLES, name);
        Optional<Collection<JsonNode>> existing = AuthApi.find(client, path).map(role -> role.path("rights").values());
        if (existing.isEmpty() && name.equals(Role.ROOT.name()) && !rights.isAdmin()) {
            throw new ToolException(ExitStatus.REFUSED, "The role root is the admin role of etcd's users. Nothing was done. Choose another name.");
        }
        if (existing.isEmpty()) {
            return client.change("PUT", path, Map.of("rights", rights.json())).status() == 201;
        }
        if (!Set.copyOf(existing.get()).equals(rights.json())) {
            throw new ToolException(ExitStatus.REFUSED, "The role " + name + " exists with other rights (" + Rights.text(existing.get())
                    + "). Nothing was done. Use it with --role " + name + ", change it with 'kvctl role set', or choose another name.");
        }
        return false;
    }

    private ToolException withoutOwnRole(ClusterClient client, ToolException failure) {
        if (failure.exitStatus() == ExitStatus.UNKNOWN) {
            return failure;
        }
        try {
            client.change("DELETE", AuthApi.path(AuthApi.ROLES, name), Map.of());
            return failure;
        } catch (ToolException _) {
            return new ToolException(ExitStatus.UNKNOWN, failure.getMessage() + " The new role " + name + " may remain.");
        }
    }

    @Override
    void write(Path file, PrivateFiles.Content content) throws IOException {
        PrivateFiles.create(file, content);
    }

    @Override
    String summary(JsonNode issued) {
        return "Created the token " + name + (rights.json().isEmpty() ? "" : " (" + Rights.text(rights.json()) + ")")
                + ". Expires: " + AuthApi.expiry(issued) + ".";
    }
}
