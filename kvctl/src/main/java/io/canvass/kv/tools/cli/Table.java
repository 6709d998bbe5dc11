package io.canvass.kv.tools.cli;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Prints text in aligned columns. Control characters are escaped. */
public final class Table {
    private static final int MAX_WAITING_ROWS = 1_000;
    /** A longer cell shifts only its own row. */
    private static final int MAX_WIDTH = 100;

    private final List<String[]> rows = new ArrayList<>();
    private final int[] widths;

    public Table(String... head) {
        widths = new int[head.length];
        row(head);
    }

    /** Takes one cell per column. */
    public Table row(String... cells) {
        String[] row = Arrays.stream(cells).map(Printable::text).toArray(String[]::new);
        for (int i = 0; i < widths.length; i++) {
            if (row[i].length() <= MAX_WIDTH) {
                widths[i] = Math.max(widths[i], row[i].length());
            }
        }
        rows.add(row);
        return this;
    }

    /**
     * Keeps the memory of a long table flat. Its columns can widen from one part to the next.
     *
     * @throws ToolException if the output is closed
     */
    public void printIfFull(PrintWriter out) {
        if (rows.size() >= MAX_WAITING_ROWS) {
            print(out);
            Output.require(out);
        }
    }

    /** Prints the rows that were not printed yet. */
    public void print(PrintWriter out) {
        for (String[] row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(row[i]).repeat(' ', Math.max(0, widths[i] - row[i].length()) + 2);
            }
            out.print(line.toString().stripTrailing() + System.lineSeparator());
        }
        out.flush();
        rows.clear();
    }
}
