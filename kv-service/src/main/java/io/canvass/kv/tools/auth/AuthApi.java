package io.canvass.kv.tools.auth;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

import io.canvass.kv.store.model.AuthValidity;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.JsonNode;

/** What the routes of roles and tokens have in common. */
final class AuthApi {
    static final String ROLES = "/v1/auth/roles";
    static final String TOKENS = "/v1/auth/tokens";
    static final String IDENTITIES = "/v1/auth/identities";

    private AuthApi() {}

    static String path(String root, String name) {
        if (!AuthValidity.isName(name)) {
            throw new ToolException(ExitStatus.USAGE, "The name of a role or token has 1 to 63 letters, digits, '.', '_' or '-', and"
                    + " begins with a letter or digit.");
        }
        return root + "/" + name;
    }

    static Iterable<JsonNode> pages(Session session, String root) {
        return session.pages(root + "?limit=" + Session.PAGE_ITEMS, page -> "after=" + ClusterClient.segment(ApiJson.ofLast(page, "name")));
    }

    static Optional<JsonNode> find(ClusterClient client, String path) {
        ClusterClient.Answer answer = client.getAnyStatus(path);
        return switch (answer.status()) {
            case 200 -> Optional.of(answer.object());
            case 404 -> Optional.empty();
            default -> throw ClusterClient.failure(answer);
        };
    }

    /** Prints the result of a change, and the node's warning, if any. */
    static void report(CommandSpec spec, ClusterOptions.WithJson cluster, ClusterClient.Answer answer, String text) {
        cluster.print(Output.of(spec), answer.object(), text);
        JsonNode json = answer.json();
        if (json.has("warning")) {
            spec.commandLine().getErr().println("Warning: " + Printable.text(ApiJson.cell(json, "warning")));
        }
    }

    /** A time in whole seconds. */
    static String time(JsonNode json, String field) {
        return json.hasNonNull(field) ? Instant.parse(json.path(field).asString()).truncatedTo(ChronoUnit.SECONDS).toString() : "never";
    }

    static String expiry(JsonNode token) {
        boolean expired = token.hasNonNull("expiresAt") && Instant.parse(token.path("expiresAt").asString()).isBefore(Instant.now());
        return time(token, "expiresAt") + (expired ? " (expired)" : "");
    }
}
