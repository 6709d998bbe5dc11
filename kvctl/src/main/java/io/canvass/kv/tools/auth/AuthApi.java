package io.canvass.kv.tools.auth;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

import io.canvass.client.InternalCalls.Message;
import io.canvass.kv.node.security.Secrets;
import io.canvass.kv.node.security.Tokens;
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
    private static final String TOKEN = "token:";

    private AuthApi() {}

    static String path(String root, String name) {
        if (Secrets.hasFormOfToken(name)) {
            throw secretGiven(Tokens.nameIn(name.strip()));
        }
        if (!AuthValidity.isName(name)) {
            throw new ToolException(ExitStatus.USAGE, "The name of a role or token has 1 to 63 letters, digits, '.', '_' or '-', and"
                    + " begins with a letter or digit.");
        }
        return root + "/" + name;
    }

    /**
     * The path of a role or principal that must exist. A user may pass a token's secret as the name by mistake, and
     * proxies log paths. So a name that could be a secret is sent only if the cluster lists it.
     */
    static String existing(ClusterClient client, String root, String name) {
        if (name.length() < Secrets.MIN_CHARACTERS || Secrets.hasFormOfToken(name) || isListed(client, root, name)) {
            return path(root, name);
        }
        if (name.strip().matches("[!-~]+")) {
            JsonNode caller = client.send(Message.get("/v1/auth/check").header("Authorization", "Bearer " + name.strip())).json();
            if (caller.path("accepted").asBoolean(false) && caller.path("authentication").asBoolean(false)) {
                String principal = caller.path("principal").asString("");
                throw secretGiven(Optional.of(principal).filter(text -> text.startsWith(TOKEN))
                        .map(text -> text.substring(TOKEN.length())));
            }
        }
        throw new ToolException(ExitStatus.REFUSED, "The cluster has nothing of that kind with that name. Nothing was"
                + " done. Give a name that the command 'list' shows, and never a secret.");
    }

    private static boolean isListed(ClusterClient client, String root, String name) {
        String first = root + "?limit=" + Session.PAGE_ITEMS;
        JsonNode page = client.get(first).object();
        while (page.path("more").asBoolean(false) && ApiJson.ofLast(page, "name").compareTo(name) < 0) {
            page = client.get(first + "&after=" + ClusterClient.segment(ApiJson.ofLast(page, "name"))).object();
        }
        return page.path("items").valueStream().anyMatch(item -> ApiJson.cell(item, "name").equals(name));
    }

    private static ToolException secretGiven(Optional<String> token) {
        return new ToolException(ExitStatus.USAGE, "That is a secret, not a name. Nothing was done. " + token
                .filter(AuthValidity::isName)
                .map(name -> "It belongs to the token " + name + ". To end it, run: kvctl token revoke " + name)
                .orElse("To end a JWT, delete its identity. To end the admin token, replace its file on each node."));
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
