package io.canvass.kv.tools.keys.transfer;

import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;

import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.node.support.tasks.Progress;
import io.canvass.kv.store.ScratchFile;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ProgressLine;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import org.springframework.core.io.InputStreamSource;
import org.springframework.util.StreamUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kvctl import}. It reads the file twice, so that a mistake at its end changes nothing. */
@Command(
        name = "import",
        description = "Write the keys of a file from 'kvctl export' or 'consul kv export'. The whole file is checked first. Existing"
                + " keys are overwritten, and none is deleted. Exit status 4 if the import stops after it began to write.")
public final class ImportCommand implements Runnable {
    private static final Comparator<Item> BY_KEY = Comparator.comparing(item -> item.key().array(), Arrays::compareUnsigned);
    /**
     * Finds the items that the node is most likely to refuse: the largest value, and the first and last key, which may
     * lie outside the caller's rights.
     */
    private static final List<Comparator<Item>> RISKS = List.of(Comparator.comparingInt(item -> item.value().size()), BY_KEY.reversed(), BY_KEY);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Parameters(paramLabel = "FILE", description = "'-' is the standard input, which is copied to a private file in TMPDIR.")
    private Path file = Output.STANDARD;

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Put this text before each key. Unlike Consul's"
            + " -prefix, it adds no slash, so write prod/ to get prod/db.")
    private String prefix = "";

    @Option(
            names = "--include-leased",
            description = "Also write keys that had a lease, and the locks of Consul and ShedLock. They get no lease,"
                    + " so they never expire.")
    private boolean includeLeased;

    @Option(names = "--consul", description = "Read Consul's format, even if its entries have no flags.")
    private boolean consul;

    @Option(names = "--dry-run", description = "Check the file and count its keys, without writing them.")
    private boolean dryRun;

    private final Map<Comparator<Item>, Item> riskiest = new LinkedHashMap<>();
    private long wanted;
    private long leased;
    private long flagged;

    @Override
    public void run() {
        try (Session session = cluster.session(); Content content = open()) {
            long revision;
            try (ProgressLine progress = ProgressLine.of(spec, dryRun ? 1 : 2)) {
                read(stream(content, "Checking", progress), this::count);
                Upload upload = new Upload(session);
                riskiest.values().stream().distinct().forEach(upload::check);
                revision = dryRun ? 0 : write(stream(content, "Importing", progress), upload);
            }
            report(revision);
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, "Cannot import " + (isPiped() ? "the standard input" : file) + ": "
                    + TextFile.reason(e) + ". Nothing was written.");
        }
    }

    private boolean isPiped() {
        return file.equals(Output.STANDARD);
    }

    private record Content(Closeable file, long totalBytes, InputStreamSource fromStart) implements Closeable {
        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    private Content open() throws IOException {
        if (isPiped() || !Files.isRegularFile(file)) {
            ScratchFile copy = copy();
            return new Content(copy, copy.size(), copy::content);
        }
        long totalBytes = Files.size(file);
        FileChannel channel = FileChannel.open(file);
        return new Content(channel, totalBytes, () -> Channels.newInputStream(channel.position(0)));
    }

    private ScratchFile copy() throws IOException {
        Path folder = Path.of(System.getenv().getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir")));
        try (InputStream in = isPiped() ? StreamUtils.nonClosing(System.in) : Files.newInputStream(file)) {
            ScratchFile copy = null;
            try {
                copy = ScratchFile.in(folder, "kvctl-import");
                in.transferTo(copy);
                return copy;
            } catch (IOException e) {
                if (copy != null) {
                    copy.close();
                }
                throw new IOException("it could not be copied to " + folder + " (" + TextFile.reason(e) + ")", e);
            }
        }
    }

    /** Reads the file from its start, and leaves it open. */
    private static InputStream stream(Content content, String step, Progress progress) throws IOException {
        return new FilterInputStream(StreamUtils.nonClosing(content.fromStart().getInputStream())) {
            private long readBytes;

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int read = in.read(bytes, offset, length);
                readBytes += Math.max(0, read);
                progress.report(step, readBytes, content.totalBytes());
                return read;
            }
        };
    }

    private void read(InputStream content, Consumer<Item> items) throws IOException {
        new ExportReader(consul ? ExportReader.Format.CONSUL : ExportReader.Format.DETECT, prefix.getBytes(StandardCharsets.UTF_8), items)
                .read(content);
    }

    private boolean isWanted(Item item) {
        return includeLeased || !item.leased();
    }

    private void count(Item item) {
        leased += item.leased() ? 1 : 0;
        if (isWanted(item)) {
            wanted++;
            flagged += item.flagged() ? 1 : 0;
            RISKS.forEach(risk -> riskiest.merge(risk, item, BinaryOperator.maxBy(risk)));
        }
    }

    private long write(InputStream content, Upload upload) {
        try {
            read(content, item -> {
                if (isWanted(item)) {
                    upload.add(item);
                }
            });
        } catch (IOException e) {
            throw upload.stopped("because the file could not be read again: " + TextFile.reason(e) + ".");
        }
        return upload.finish();
    }

    private void report(long revision) {
        StringBuilder text = new StringBuilder(dryRun ? "Would import " : "Imported ").append(keys(wanted));
        text.append(revision > 0 ? ", up to revision " + revision + "." : ".");
        if (leased > 0) {
            text.append(includeLeased
                    ? " This includes " + keys(leased) + " that had a lease or a lock, and will not expire."
                    : " Skipped " + keys(leased) + " with a lease or a lock; see --include-leased.");
        }
        if (flagged > 0) {
            text.append(" Consul's flags of ").append(keys(flagged)).append(" are not kept.");
        }
        cluster.print(
                Output.of(spec),
                ApiJson.object().put(dryRun ? "wouldImport" : "imported", wanted).put("revision", revision).put("leased", leased).put("flagged", flagged),
                text.toString());
    }

    static String keys(long count) {
        return count + (count == 1 ? " key" : " keys");
    }
}
