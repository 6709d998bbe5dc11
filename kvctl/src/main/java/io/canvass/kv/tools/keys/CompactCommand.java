package io.canvass.kv.tools.keys;

import io.canvass.client.CanvassClient;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code kvctl compact}. */
@Command(
        name = "compact",
        description = "Permanently delete the history of all keys below a revision. Needs the admin right.")
public final class CompactCommand extends StoreCommand {
    @Parameters(paramLabel = "REVISION", description = "The oldest revision that stays, or 'now' for the current one.")
    private String revision = "";

    @Override
    void check() {
        if (!revision.matches("now|[1-9][0-9]{0,17}")) {
            throw new ToolException(ExitStatus.USAGE, "REVISION must be 'now', or a number that is at least 1.");
        }
    }

    @Override
    int run(CanvassClient client) {
        // Any read returns the current revision.
        long oldest = revision.equals("now")
                ? client.transaction().get("none").commit().revision() : Long.parseLong(revision);
        print("The history now begins at revision " + (oldest == 0 ? 0 : client.admin().compact(oldest)) + ".");
        return ExitStatus.DONE;
    }
}
