package io.canvass.kv.tools.keys;

import io.canvass.client.CanvassClient;
import io.canvass.kv.tools.cli.Arguments;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl del}. */
@Command(name = "del", description = "Delete a key. Exit status 1 if it does not exist.")
public final class DelCommand extends StoreCommand {
    @Parameters(paramLabel = "KEY")
    private String key = "";

    @Option(names = "--prefix", description = "Delete all keys that begin with KEY.")
    private boolean prefix;

    @Override
    void check() {
        if (key.isEmpty()) {
            throw new ToolException(ExitStatus.USAGE, "KEY is empty.");
        }
    }

    @Override
    int run(CanvassClient client) {
        String text = Arguments.text("KEY", key);
        long deleted = prefix ? client.deletePrefix(text) : count(client.delete(text));
        print("deleted " + deleted);
        return deleted > 0 ? ExitStatus.DONE : ExitStatus.REFUSED;
    }

    private static int count(boolean existed) {
        return existed ? 1 : 0;
    }
}
