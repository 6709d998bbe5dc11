package io.canvass.kv.tools.keys;

import java.io.PrintWriter;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Table;
import io.canvass.kv.tools.cli.ToolException;
import tools.jackson.databind.JsonNode;

/** {@code kvctl usage --holders}. It asks each node, because a client's watches are all on one. */
final class HolderList {
    private HolderList() {}

    /** If a node fails, it prints the others first. */
    static void print(ClusterOptions.WithJson cluster, int limit, PrintWriter out) {
        List<JsonNode> nodes = new ArrayList<>();
        List<ToolException> failures = new ArrayList<>();
        try (ClusterClient client = cluster.client()) {
            for (URI url : cluster.urls()) {
                try {
                    nodes.add(client.at(url.toString()).get("/v1/holders?limit=" + limit).object());
                } catch (ToolException e) {
                    failures.add(e);
                }
            }
        }
        if (cluster.json()) {
            nodes.forEach(node -> JsonOutput.print(out, node));
        } else if (!nodes.isEmpty()) {
            Table table = new Table("NODE", "BUDGET", "HELD", "LIMIT", "HOLDER");
            addRows(table, "all", "leases", nodes.getFirst());
            nodes.forEach(node -> node.path("budgets").propertyNames().stream()
                    .filter(budget -> !budget.equals("leases"))
                    .forEach(budget -> addRows(table, ApiJson.cell(node, "node"), budget, node)));
            table.print(out);
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    private static void addRows(Table table, String where, String budget, JsonNode node) {
        JsonNode use = node.path("budgets").path(budget);
        use.path("holders").forEach(holder -> table.row(where, budget,
                ApiJson.cell(holder, "count"), ApiJson.cell(use, "limit"), ApiJson.cell(holder, "name")));
    }
}
