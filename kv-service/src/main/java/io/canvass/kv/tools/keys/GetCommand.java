package io.canvass.kv.tools.keys;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.tools.cli.Arguments;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl get}. */
@Command(name = "get", description = "Print the value of a key and a newline. Exit status 1 if the key does not exist.")
public final class GetCommand extends StoreCommand {
    @Parameters(paramLabel = "KEY")
    private String key = "";

    @Option(names = {"-o", "--output"}, paramLabel = "FILE", description = "Write the value to this file, byte for byte.")
    private Optional<Path> output = Optional.empty();

    @Option(names = "--raw", description = "Print the value byte for byte, without a newline. Use this to copy a value through a pipe.")
    private boolean raw;

    @Override
    void check() {
        if (raw && output.isPresent()) {
            throw new ToolException(ExitStatus.USAGE, "--raw and --output cannot be used together.");
        }
    }

    @Override
    int run(CanvassClient client) {
        byte[] value = read(client, Arguments.text("KEY", key))
                .orElseThrow(() -> new ToolException(ExitStatus.REFUSED, "The key '" + key + "' does not exist."))
                .value();
        if (output.isPresent()) {
            write(output.get(), value);
        } else if (raw && out() instanceof Output process) {
            process.writeBytes(value);
        } else {
            print(Arguments.utf8(value).orElseThrow(
                    () -> new ToolException(ExitStatus.REFUSED, "The value is not text. Write it to a file with -o FILE, or use --raw.")));
        }
        return ExitStatus.DONE;
    }

    /** A long key fits into no URL. */
    private static Optional<Entry> read(CanvassClient client, String name) {
        return name.getBytes(StandardCharsets.UTF_8).length > ApplyLimits.MAX_SHORT_KEY_BYTES
                ? client.transaction().get(name).commit().read().getFirst()
                : client.get(name);
    }

    private static void write(Path file, byte[] value) {
        try {
            Files.write(file, value);
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, "The file " + file + " cannot be written (" + e + ").");
        }
    }
}
