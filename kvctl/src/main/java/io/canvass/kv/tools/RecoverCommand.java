package io.canvass.kv.tools;

import java.io.PrintWriter;
import java.time.Clock;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;

import io.canvass.kv.node.maintenance.backup.SoleSurvivor;
import io.canvass.kv.node.maintenance.backup.SoleSurvivor.DamagedEnd;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.LogPosition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** See docs/runbooks/lost-majority.md for the whole procedure. */
@Command(
        name = "recover",
        mixinStandardHelpOptions = true,
        description = {
            "Turn ONE surviving node into a new cluster after a majority of the voters is permanently lost. Writes"
                    + " that did not reach this node are lost.",
            "",
            "Without --i-accept-data-loss, this is a dry run. If several nodes survive, do a dry run on each. Choose"
                    + " the node whose log ends in the highest epoch. If several do, choose the one with the highest"
                    + " last index."
        })
final class RecoverCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private StoppedNode node = new StoppedNode();

    @Option(names = "--i-accept-data-loss", description = "Perform the recovery instead of a dry run.")
    private boolean accepted;

    @Option(
            names = "--drop-damaged-end",
            description = "Drop an unreadable last record of the log, even if it was acknowledged. Damage before readable"
                    + " records is still refused.")
    private boolean dropDamagedEnd;

    @Option(
            names = "--bump",
            paramLabel = "N",
            description = "Least amount to add to the revision. The clock normally raises it by much more.")
    private long bump = 1;

    @Override
    public Integer call() throws Exception {
        node.requireNoClusterId();
        SoleSurvivor survivor = new SoleSurvivor(node.dataDir(), dropDamagedEnd ? DamagedEnd.DROP : DamagedEnd.REFUSE);
        PrintWriter out = Output.of(spec);
        SoleSurvivor.Findings found = node.call(survivor::look);
        report(out, found);
        warn(out, found);
        if (!accepted) {
            out.println();
            out.println("Nothing was changed. To proceed, run this again with --i-accept-data-loss.");
            return ExitStatus.DONE;
        }
        UUID clusterId = node.call(() -> survivor.goOn(bump, Clock.systemUTC()));
        out.println();
        out.printf("Done: %s is the only voter of the new cluster %s, in epoch %d. Start it without kv.cluster.id"
                + " or with that"
                        + " id, then add new members.%n",
                found.log().identity().nodeId(), clusterId, Math.max(found.log().hardState().epoch(), found.lastKept().epoch()) + 1);
        return ExitStatus.DONE;
    }

    private static void report(PrintWriter out, SoleSurvivor.Findings found) {
        LogPosition end = found.log().logEnd();
        out.printf("node        %s, directory %s%n",
                found.log().identity().nodeId(), found.log().identity().directoryId());
        out.printf("cluster     %s%n", found.log().identity().clusterId());
        out.printf("log         ends at index %d in epoch %d; the node knows of epoch %d%n",
                end.index(), end.epoch(), found.log().hardState().epoch());
        out.printf("applied     index %d in epoch %d, as stored: revision %d, %d keys%n",
                found.state().appliedIndex(),
                found.state().appliedEpoch(),
                found.state().revision(),
                found.state().keyCount());
        out.printf("voters      %s%n", names(found.log().configuration().voters()));
        out.printf("observers   %s%n", names(found.log().configuration().observers()));
    }

    private void warn(PrintWriter out, SoleSurvivor.Findings found) {
        LogPosition end = found.lastKept();
        out.println();
        out.println("WARNING: recovery voids the old cluster's guarantees.");
        out.printf("- Lost: every write after index %d of epoch %d, acknowledged or not. The number of lost writes is unknown.%n",
                end.index(), end.epoch());
        if (dropDamagedEnd) {
            out.println("- Dropped: any unreadable end of this node's log. The report shows the log without it.");
        }
        if (found.undecidedEntries() > 0) {
            out.printf("- Committed: entries %d to %d. This may include writes that were never acknowledged to clients.%n",
                    found.state().appliedIndex() + 1, end.index());
        }
        List<Configuration.Member> abandoned = found.abandoned();
        if (!abandoned.isEmpty()) {
            out.printf("- Abandoned: %s. Stop these nodes first: if a majority is still running, the old cluster keeps"
                    + " working.%n", names(abandoned));
            out.println("  This node will reject them, because they have the old cluster id. Wipe their data"
                    + " directories before they join again.");
        }
        out.println("- The revision jumps ahead, and earlier history counts as compacted. Watches must start over.");
    }

    private static String names(List<Configuration.Member> members) {
        return members.isEmpty()
                ? "none"
                : String.join(", ", members.stream()
                        .map(member -> member.key().nodeId() + "@" + member.address())
                        .toList());
    }
}
