package io.canvass.kv.tools;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.Callable;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.storage.Damage;
import io.canvass.raft.storage.Directories;
import io.canvass.raft.storage.RocksRaftStore;
import io.canvass.raft.storage.StorageException;
import io.canvass.raft.storage.StoreInspection;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "heal",
        mixinStandardHelpOptions = true,
        description = {
            "Move a damaged state directory aside (node stopped). The next start rebuilds it from the log if the log"
                    + " is complete, otherwise from a peer.",
            "The log, epoch and vote are kept. If they are damaged too, the command changes nothing. In that case,"
                    + " replace the node as if it had lost its disk."
        })
final class HealCommand implements Callable<Integer> {
    private static final String REPLACE = " To replace the node, first check that the other voters form a healthy majority."
            + " Then move the whole data directory aside, start the node, and run 'kvctl member replace'.";

    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Mixin
    private StoppedNode node = new StoppedNode();

    @Option(names = "--dry-run", description = "Show what would be done, without doing it.")
    private boolean dryRun;

    /** Holds the log's lock throughout, so that a supervisor cannot start the node in between. */
    @Override
    public Integer call() throws Exception {
        return node.call(() -> heal(node.dataDir()));
    }

    private Integer heal(Path data) {
        try {
            return RocksRaftStore.inspect(data.resolve(KvProperties.RAFT), log -> heal(data, log));
        } catch (StorageException e) {
            String advice = Damage.isCauseOf(e)
                    ? ": kvctl heal repairs the state, not the log. If the log is damaged, the node must be replaced." + REPLACE
                    : ".";
            throw new ToolException(ExitStatus.REFUSED, e.getMessage() + " Nothing was changed" + advice);
        }
    }

    private Integer heal(Path data, StoreInspection log) {
        PrintWriter out = spec.commandLine().getOut();
        boolean fromPeer = log.begin().index() > 0;
        if (fromPeer && log.installing() != null) {
            throw new ToolException(ExitStatus.REFUSED, "A snapshot installation in " + data + " was interrupted, so"
                    + " the log may not match the state. Nothing was changed. The node must be replaced." + REPLACE);
        }
        out.println("The log of " + log.identity().nodeId() + " is intact: it begins after index " + log.begin().index()
                + " and ends at index " + log.end().index() + ". The node is in epoch " + log.state().epoch() + ".");
        Path state = data.resolve(KvProperties.STATE);
        Path aside = data.resolve(KvProperties.STATE + ".damaged-" + NAME.format(Instant.now()));
        if (dryRun) {
            out.println("Nothing was changed. The state directory " + state + " would be moved to " + aside + ".");
            return ExitStatus.DONE;
        }
        setAside(data, state, aside, fromPeer, out);
        out.println(fromPeer
                ? "Start the node: it fetches the state from a peer. At least one peer must be running."
                : "Start the node: it builds the state from its log, up to the commit index.");
        return ExitStatus.DONE;
    }

    /**
     * Moves the state directory aside before writing the heal marker file. After a crash between the two steps, the node
     * refuses to start until heal is run again.
     */
    private static void setAside(Path data, Path state, Path aside, boolean fromPeer, PrintWriter out) {
        try {
            if (Files.exists(state, LinkOption.NOFOLLOW_LINKS)) {
                Files.move(state, aside, StandardCopyOption.ATOMIC_MOVE);
                Directories.sync(data);
                out.println("The state directory " + state + " was moved to " + aside
                        + ". Delete it when you no longer need it for analysis.");
            } else {
                out.println("The state directory " + state + " does not exist, so nothing was moved.");
            }
            if (fromPeer) {
                Files.writeString(
                        data.resolve(KvProperties.HEAL),
                        "The next start fetches the state from a peer." + System.lineSeparator(),
                        StandardCharsets.UTF_8);
            }
            Directories.sync(data);
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, "Cannot move the state in " + state + " aside: " + e
                    + ". Check the disk and run this command again.");
        }
    }
}
