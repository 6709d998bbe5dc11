package io.canvass.kv.tools.cli;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Selects the keys that a command reads. */
public final class RangeOptions {
    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Default: all keys.")
    private String prefix = "";

    @Option(names = "--revision", paramLabel = "N", description = "Read the keys as they were at this revision.")
    private Optional<Long> revision = Optional.empty();

    @Option(
            names = "--consistency",
            paramLabel = "LEVEL",
            description = "'local' reads the node's own copy, which needs no leader but may be stale. Default: linearizable.")
    private String consistency = "linearizable";

    public byte[] prefix() {
        return prefix.getBytes(StandardCharsets.UTF_8);
    }

    /** The path and query that read the range. */
    public String path() {
        return "/v1/kv" + query() + revision.map(number -> "&revision=" + number).orElse("");
    }

    /** The query that selects the range, without its revision. */
    public String query() {
        return "?consistency=" + ClusterClient.segment(consistency)
                + (prefix.isEmpty() ? "" : "&prefix64=" + ApiJson.base64url(prefix()));
    }
}
