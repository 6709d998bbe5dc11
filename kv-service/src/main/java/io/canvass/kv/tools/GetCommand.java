package io.canvass.kv.tools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import io.canvass.client.CanvassClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl get}. */
@Command(
        name = "get",
        description = "Print the value of a key. A pipe or file gets the value byte for byte, and a terminal also gets a newline."
                + " Exit status 1 if the key does not exist.")
final class GetCommand extends StoreCommand {
    @Parameters(paramLabel = "KEY")
    private String key = "";

    @Option(names = {"-o", "--output"}, paramLabel = "FILE", description = "Write the value to this file, byte for byte.")
    private Optional<Path> output = Optional.empty();

    @Option(names = "--newline", description = "Print a newline after the value, also to a pipe or file.")
    private boolean newline;

    @Override
    void check() {
        if (newline && output.isPresent()) {
            throw new ToolException(ExitStatus.USAGE, "--newline and --output cannot be used together.");
        }
    }

    @Override
    int run(CanvassClient client) {
        byte[] value = client.get(Arguments.text("KEY", key))
                .orElseThrow(() -> new ToolException(ExitStatus.REFUSED, "The key '" + key + "' does not exist."))
                .value();
        if (output.isPresent()) {
            write(output.get(), value);
        } else if (out() instanceof Output process && !StandardOutput.isTerminal()) {
            process.writeBytes(value);
            if (newline) {
                process.println();
            }
        } else {
            print(Arguments.utf8(value)
                    .orElseThrow(() -> new ToolException(ExitStatus.REFUSED, "The value is not text. Write it to a file with -o FILE.")));
        }
        return ExitStatus.DONE;
    }

    private static void write(Path file, byte[] value) {
        try {
            Files.write(file, value);
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, "The file " + file + " cannot be written (" + e + ").");
        }
    }
}
