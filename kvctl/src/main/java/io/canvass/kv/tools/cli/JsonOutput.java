package io.canvass.kv.tools.cli;

import java.io.PrintWriter;

import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

/** Prints the results of {@code --json}. A listing prints one object for each row, so that it can be read as a stream. */
public final class JsonOutput {
    private JsonOutput() {}

    /**
     * Prints a map, a record or a tree on one line.
     *
     * @throws ToolException if the output is closed
     */
    public static void print(PrintWriter out, Object value) {
        out.println(text(value));
        Output.require(out);
    }

    /** Only visible ASCII, as from the API, so that no terminal or code page changes it. */
    public static String text(Object value) {
        return Printable.text(JsonMapper.shared().writer().with(JsonWriteFeature.ESCAPE_NON_ASCII).writeValueAsString(value));
    }
}
