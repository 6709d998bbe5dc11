package io.canvass.kv.tools.cli;

import java.io.PrintWriter;
import java.util.List;
import java.util.function.Function;

import tools.jackson.databind.JsonNode;

/** Prints any number of items in flat memory: as a table, or with {@code --json} as one object on each line. */
public final class Listing {
    private final PrintWriter out;
    private final boolean json;
    private final Function<JsonNode, List<String>> cells;
    private final Table table;
    private final boolean hasHead;

    /** @param head the columns' names; none for a plain list, whose items have one cell */
    public Listing(PrintWriter out, ClusterOptions.WithJson options, Function<JsonNode, List<String>> cells, String... head) {
        this.out = out;
        this.json = options.json();
        this.cells = cells;
        table = new Table(head);
        hasHead = head.length > 0;
    }

    /** @throws ToolException if the output is closed */
    public Listing add(JsonNode item) {
        if (json) {
            JsonOutput.print(out, item);
        } else if (hasHead) {
            table.row(cells.apply(item).toArray(String[]::new)).printIfFull(out);
        } else {
            out.println(cells.apply(item).getFirst());
            Output.require(out);
        }
        return this;
    }

    /** Adds the items in this field of each page. */
    public Listing addAll(Iterable<JsonNode> pages, String field) {
        pages.forEach(page -> page.path(field).forEach(this::add));
        return this;
    }

    public void end() {
        if (!json && hasHead) {
            table.print(out);
        }
    }
}
