package io.canvass.kv.tools.keys;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.client.ReadOption;
import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code kvctl get}. */
@Command(name = "get", description = "Print the value of a key and a newline. Exit status 1 if the key does not exist.")
public final class GetCommand extends StoreCommand {
    @Parameters(paramLabel = "KEY")
    private String key = "";

    @Option(names = {"-o", "--output"}, paramLabel = "FILE", description = "Write the value to this file, byte for byte. Only you can read a new file.")
    private Optional<Path> output = Optional.empty();

    @Option(names = "--raw", description = "Print the value byte for byte, without a newline. Use this to copy a value through a pipe.")
    private boolean raw;

    @Option(names = "--revision", paramLabel = "N", description = "Read the key as it was at this revision.")
    private Optional<Long> revision = Optional.empty();

    @Option(names = "--json", description = ClusterOptions.WithJson.DESCRIPTION)
    private boolean json;

    @Override
    void check() {
        if (raw && output.isPresent()) {
            throw new ToolException(ExitStatus.USAGE, "--raw and --output cannot be used together.");
        }
        if (json && (raw || output.isPresent())) {
            throw new ToolException(ExitStatus.USAGE, "--json cannot be used with --raw or --output.");
        }
        if (revision.orElse(1L) < 1) {
            throw new ToolException(ExitStatus.USAGE, "--revision must be at least 1.");
        }
    }

    @Override
    int run(CanvassClient client) {
        Entry entry = read(client, key)
                .orElseThrow(() -> new ToolException(ExitStatus.REFUSED, "The key '" + key + "' does not exist."));
        byte[] value = entry.value();
        if (json) {
            print(json(entry));
        } else if (output.isPresent() && !output.get().equals(Output.STANDARD)) {
            write(output.get(), value);
        } else if ((raw || output.isPresent()) && out() instanceof Output process) {
            process.writeBytes(value);
        } else {
            print(Printable.utf8(value).orElseThrow(
                    () -> new ToolException(ExitStatus.REFUSED, "The value is not text. Write it to a file with -o FILE, or use --raw.")));
        }
        return ExitStatus.DONE;
    }

    private static String json(Entry entry) {
        ObjectNode object = ApiJson.put(ApiJson.put(ApiJson.object(), "key", entry.keyBytes()), "value", entry.value())
                .put("revision", entry.revision())
                .put("createRevision", entry.createRevision())
                .put("version", entry.version());
        entry.lease().ifPresent(lease -> object.put("lease", lease));
        return JsonOutput.text(object);
    }

    /** A long key fits into no URL. */
    private Optional<Entry> read(CanvassClient client, String name) {
        if (revision.isPresent()) {
            return client.get(name, ReadOption.atRevision(revision.get()));
        }
        return name.getBytes(StandardCharsets.UTF_8).length > ApplyLimits.MAX_SHORT_KEY_BYTES
                ? client.transaction().get(name).commit().read().getFirst()
                : client.get(name);
    }

    private static void write(Path file, byte[] value) {
        try {
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                Files.write(file, value);
            } else {
                PrivateFiles.create(file, value);
            }
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, "The file " + file + " cannot be written (" + e + ").");
        }
    }
}
