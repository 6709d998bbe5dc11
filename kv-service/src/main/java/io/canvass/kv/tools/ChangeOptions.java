package io.canvass.kv.tools;

import picocli.CommandLine.Option;

/** Options shared by all membership changes. */
final class ChangeOptions {
    @Option(names = "--dry-run", description = "Check whether the change is possible, without making it.")
    private boolean dryRun;

    @Option(
            names = "--force",
            description = "Proceed even if too few reachable voters would remain. The cluster may become unavailable.")
    private boolean force;

    boolean dryRun() {
        return dryRun;
    }

    String query() {
        String query = (dryRun ? "&dry-run=true" : "") + (force ? "&force=true" : "");
        return query.isEmpty() ? "" : "?" + query.substring(1);
    }
}
