package io.canvass.kv.tools.keys;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.canvass.client.CanvassClient;
import io.canvass.client.WriteOption;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import org.springframework.util.StreamUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl put}. */
@Command(name = "put", description = "Write a key.")
public final class PutCommand extends StoreCommand {
    /** The highest setting of {@code kv.value.max-size}. */
    private static final int MAX_VALUE_BYTES = 8 << 20;

    @Parameters(index = "0", paramLabel = "KEY")
    private String key = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "Put '--' before it if it can begin with '-'.")
    private Optional<String> value = Optional.empty();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Take the value from this file, byte for byte; '-' is the standard input.")
    private Optional<Path> file = Optional.empty();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            description = "Delete the key after this time, such as 30s or 12h.")
    private Optional<Duration> ttl = Optional.empty();

    @Option(names = "--if-absent", description = "Write only if the key does not exist.")
    private boolean ifAbsent;

    @Option(names = "--if-revision", paramLabel = "N", description = "Write only if the key's last write has this revision.")
    private Optional<Long> ifRevision = Optional.empty();

    @Option(names = "--lease", paramLabel = "ID", description = "Delete the key when this lease ends.")
    private Optional<String> lease = Optional.empty();

    @Option(names = "--json", description = ClusterOptions.WithJson.DESCRIPTION)
    private boolean json;

    @Override
    void check() {
        if (value.isPresent() == file.isPresent()) {
            throw new ToolException(ExitStatus.USAGE, "Give the value either as VALUE or with --file.");
        }
        if (ttl.isPresent() && lease.isPresent()) {
            throw new ToolException(ExitStatus.USAGE, "--ttl and --lease cannot be used together.");
        }
        if (ifAbsent && ifRevision.isPresent()) {
            throw new ToolException(ExitStatus.USAGE, "--if-absent and --if-revision cannot be used together.");
        }
    }

    @Override
    int run(CanvassClient client) {
        byte[] bytes = value.isPresent() ? value.get().getBytes(StandardCharsets.UTF_8) : read(file.orElseThrow());
        List<WriteOption> options = new ArrayList<>();
        ttl.ifPresent(time -> options.add(WriteOption.ttl(time)));
        lease.ifPresent(id -> options.add(WriteOption.leaseId(LeaseCommand.requireId(id))));
        ifRevision.ifPresent(revision -> options.add(WriteOption.ifRevision(revision)));
        if (ifAbsent) {
            options.add(WriteOption.ifAbsent());
        }
        long revision = client.put(key, bytes, options.toArray(WriteOption[]::new)).revision();
        print(json ? JsonOutput.text(Map.of("revision", revision)) : "revision " + revision);
        return ExitStatus.DONE;
    }

    private static byte[] read(Path file) {
        try (InputStream in = file.equals(Output.STANDARD) ? StreamUtils.nonClosing(System.in) : Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_VALUE_BYTES + 1);
            if (bytes.length > MAX_VALUE_BYTES) {
                throw new ToolException(ExitStatus.REFUSED, "The value is longer than " + MAX_VALUE_BYTES
                        + " bytes, the highest setting of kv.value.max-size. Nothing was written.");
            }
            return bytes;
        } catch (IOException _) {
            throw new ToolException(ExitStatus.USAGE, "The file " + file + " cannot be read.");
        }
    }
}
