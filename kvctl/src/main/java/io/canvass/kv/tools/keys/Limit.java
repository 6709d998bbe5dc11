package io.canvass.kv.tools.keys;

import java.io.PrintWriter;
import java.util.List;
import java.util.function.Function;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Listing;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** The option that shortens a listing. */
final class Limit {
    @Option(names = "--limit", paramLabel = "N", description = "Print only the first N rows. Default: all.")
    private long rows = Long.MAX_VALUE;

    /** The query parameter for the size of a page. */
    String parameter() {
        if (rows < 1) {
            throw new ToolException(ExitStatus.USAGE, "--limit must be at least 1, not " + rows + ".");
        }
        return "&limit=" + Math.min(rows, Session.PAGE_ITEMS);
    }

    /** Reads only the pages that it prints, and reports on {@code err} if rows were left out. */
    void print(Iterable<JsonNode> pages, Function<JsonNode, List<JsonNode>> rowsOf, Listing listing, PrintWriter err) {
        long left = rows;
        boolean more = false;
        for (JsonNode page : pages) {
            List<JsonNode> items = rowsOf.apply(page);
            items.stream().limit(left).forEach(listing::add);
            left -= items.size();
            if (left <= 0) {
                more = left < 0 || page.path("more").asBoolean(false);
                break;
            }
        }
        listing.end();
        if (more) {
            err.println("There are more rows than --limit " + rows + ".");
        }
    }
}
