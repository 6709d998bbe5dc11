package io.canvass.kv.tools.keys;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.service.DurationText;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Listing;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code kvctl lease}. */
@Command(name = "lease", description = "Leases, which delete their keys and locks when they end.", synopsisSubcommandLabel = "COMMAND")
public final class LeaseCommand {
    private static final String LEASES = "/v1/leases";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Command(name = "list", description = "List all leases. Needs the admin right.")
    void list(@Mixin ClusterOptions.WithJson cluster) {
        try (Session session = cluster.session()) {
            listing(cluster).addAll(session.pages(LEASES + "?limit=" + Session.PAGE_ITEMS), "items").end();
        }
    }

    @Command(name = "show", description = "Show a lease and its remaining time. Exit status 1 if it has ended.")
    void show(@Mixin ClusterOptions.WithJson cluster, @Parameters(paramLabel = "ID") String id) {
        try (Session session = cluster.session()) {
            listing(cluster).add(session.get(path(id))).end();
        }
    }

    @Command(name = "keys", description = "List the keys of a lease.")
    void keys(@Mixin ClusterOptions.WithJson cluster, @Parameters(paramLabel = "ID") String id) {
        try (Session session = cluster.session()) {
            new Listing(Output.of(spec), cluster, item -> List.of(Printable.key(ApiJson.bytes(item, "key"))))
                    .addAll(session.pages(path(id) + "?keys=true&limit=" + Session.PAGE_ITEMS), "keys")
                    .end();
        }
    }

    @Command(name = "grant", description = "Create a lease, and print its ID for 'kvctl put --lease'.")
    void grant(
            @Mixin ClusterOptions.WithJson cluster,
            @Parameters(paramLabel = "TTL", converter = TimeSpan.class, description = "Such as 30s or 12h.") Duration ttl) {
        try (ClusterClient client = cluster.client()) {
            JsonNode lease = client.change("POST", LEASES, Map.of("ttl", DurationText.format(ttl))).object();
            cluster.print(Output.of(spec), lease, ApiJson.cell(lease, "id"));
        }
    }

    @Command(name = "renew", description = "Restart the TTL of a lease once. Exit status 1 if it has ended.")
    void renew(@Mixin ClusterOptions.WithJson cluster, @Parameters(paramLabel = "ID") String id) {
        try (Session session = cluster.session()) {
            JsonNode lease = session.call(node -> node.change("POST", path(id) + "/keepalive", Map.of()));
            cluster.print(Output.of(spec), lease, "Renewed the lease " + id + " for " + ApiJson.cell(lease, "ttl") + ".");
        }
    }

    @Command(name = "revoke", description = "End a lease, and delete its keys and locks.")
    void revoke(
            @Mixin ClusterOptions.WithJson cluster,
            @Parameters(arity = "0..1", paramLabel = "ID") @Nullable String id,
            @Option(names = "--owner", paramLabel = "NAME", description = "End all leases of this owner, as 'lease"
                    + " list' shows it. Needs the admin right. Exit status 1 if it has none.") @Nullable String owner) {
        if (id != null && owner == null) {
            revokeOne(cluster, id);
        } else if (id == null && owner != null && !owner.isEmpty()) {
            revokeAll(cluster, owner);
        } else {
            throw new ToolException(ExitStatus.USAGE, "Give either the ID of a lease, or --owner and a name.");
        }
    }

    private void revokeAll(ClusterOptions.WithJson cluster, String owner) {
        try (Session session = cluster.session()) {
            String first = LEASES + "?owner=" + ClusterClient.segment(owner);
            long count = 0;
            for (String cursor = ""; cursor != null; ) {
                String path = first + cursor;
                JsonNode page = session.call(node -> node.change("DELETE", path, Map.of()));
                count += page.path("count").asLong(0);
                cursor = page.has("next") ? "&cursor=" + ClusterClient.segment(page.path("next").asString("")) : null;
            }
            if (count == 0 && !session.isUncertain()) {
                throw new ToolException(ExitStatus.REFUSED, "No lease has the owner '" + owner + "'."
                        + " 'kvctl usage --holders' lists the owners.");
            }
            cluster.print(Output.of(spec), Map.of("revoked", count), "Revoked leases of " + owner + ": " + count + ".");
        }
    }

    private void revokeOne(ClusterOptions.WithJson cluster, String id) {
        try (ClusterClient client = cluster.client()) {
            JsonNode ended = client.change("DELETE", path(id), Map.of()).object();
            cluster.print(Output.of(spec), ended, "Revoked the lease " + id + ". Deleted keys and locks: " + ApiJson.cell(ended, "removed")
                    + (ended.path("more").asBoolean(false) ? ". The cluster is deleting the rest." : "."));
        }
    }

    private static String path(String id) {
        return LEASES + "/" + requireId(id);
    }

    static String requireId(String id) {
        if (!id.matches("[0-9a-f]{1,16}")) {
            throw new ToolException(ExitStatus.USAGE, "'" + id + "' is not a lease ID. Use lower-case hexadecimal, such as 7f3a.");
        }
        return id;
    }

    private Listing listing(ClusterOptions.WithJson cluster) {
        return new Listing(
                Output.of(spec),
                cluster,
                lease -> List.of(ApiJson.cell(lease, "id"), ApiJson.cell(lease, "ttl"), remaining(lease),
                        ApiJson.cell(lease, "attached"), lease.path("owner").asString("")),
                "ID", "TTL", "REMAINING", "ATTACHED", "OWNER");
    }

    private static String remaining(JsonNode lease) {
        if (lease.path("ending").asBoolean(false)) {
            return "ending";
        }
        return lease.hasNonNull("expiresInMs") ? TimeUnit.MILLISECONDS.toSeconds(lease.path("expiresInMs").asLong()) + "s" : "unknown";
    }
}
