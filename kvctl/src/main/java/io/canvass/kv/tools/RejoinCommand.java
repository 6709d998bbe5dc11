package io.canvass.kv.tools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.storage.DirectoryLock;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "rejoin",
        description = "Wipe the data directory of a removed node, so that it joins again at its next start. The node"
                + " must be stopped.")
final class RejoinCommand implements Callable<Integer> {
    private static final String MARKER = "REMOVED";
    private static final String LOG = "raft";
    /**
     * The node's files other than the log and the removal marker. The removal marker is deleted last, so that a node never
     * starts on a half-deleted directory.
     */
    private static final List<String> REST = List.of("state", "snapshots", "JOINING", "MEMBERSHIP", "OUTSIDE",
            "COPIED", "LEASE-PROMISE", "MESSAGE-LIMIT", "FORMED-EMPTY", "issuers");

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Mixin
    private StoppedNode node = new StoppedNode();

    @Option(names = "--wipe", required = true, description = "Confirm that the log, votes and state will be deleted.")
    private boolean wipe;

    @Override
    public Integer call() throws Exception {
        if (!wipe) {
            throw new ToolException(ExitStatus.USAGE, "A node cannot rejoin with its old data. Pass --wipe to delete it.");
        }
        return node.call(() -> rejoin(node.dataDir()));
    }

    private Integer rejoin(Path directory) {
        Path marker = directory.resolve(MARKER);
        if (!Files.isDirectory(directory)) {
            throw new ToolException(ExitStatus.REFUSED, "There is no directory " + directory + ". Nothing was deleted.");
        }
        if (!Files.exists(marker)) {
            throw new ToolException(ExitStatus.REFUSED, directory + " does not belong to a removed node (it has no file "
                    + MARKER + "). Nothing was deleted. Remove the node first: kvctl member remove.");
        }
        try {
            wipe(directory, marker);
        } catch (IOException e) {
            throw new ToolException(
                    ExitStatus.REFUSED, directory + " was only partly deleted (" + e + "), so the node will not"
                            + " start. Fix the problem and try again.");
        }
        Output.of(spec).println(directory + " is empty. The node will join its cluster again at its next start.");
        return ExitStatus.DONE;
    }

    private static void wipe(Path directory, Path marker) throws IOException {
        Path log = directory.resolve(LOG);
        if (Files.isDirectory(log)) {
            try (DirectoryLock _ = DirectoryLock.tryAcquire(log).orElseThrow(() -> running(directory))) {
                FileSystemUtils.deleteRecursively(log);
            }
        }
        for (String part : REST) {
            FileSystemUtils.deleteRecursively(directory.resolve(part));
        }
        Files.delete(marker);
    }

    private static ToolException running(Path directory) {
        return new ToolException(
                ExitStatus.REFUSED, "A running node uses " + directory + ". Nothing was deleted. Stop the node first, then"
                        + " try again.");
    }
}
