package io.canvass.kv.tools.backup;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;

import io.canvass.kv.node.maintenance.backup.archive.Archive;
import io.canvass.kv.node.maintenance.backup.archive.StoredBackup;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Table;
import io.canvass.kv.tools.cli.ToolException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "list", mixinStandardHelpOptions = true, description = "List the verified scheduled backups, oldest first. Needs no node.")
public final class ListBackupsCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "DESTINATION", description = "A folder or s3://BUCKET/PREFIX, as in kv.backup.destination.")
    private String location = "";

    @Option(names = "--json", description = "Print one JSON object per backup.")
    private boolean json;

    @Mixin
    private BackupOptions options = new BackupOptions();

    record Line(String name, String time, long revision, long bytes, boolean encrypted, String cluster, String node) {}

    @Override
    public Integer call() {
        List<StoredBackup> backups;
        try (Archive archive = new Archive(options.destination(location))) {
            backups = archive.list();
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, "Cannot list " + location + ": " + TextFile.reason(e));
        }
        PrintWriter out = Output.of(spec);
        if (json) {
            backups.forEach(each -> JsonOutput.print(out,
                    new Line(each.name(), each.time().toString(), each.revision(), each.bytes(), each.encrypted(), each.cluster(), each.node())));
        } else {
            Table table = new Table("TIME", "REVISION", "BYTES", "NAME");
            backups.forEach(each -> table.row(each.time().toString(), Long.toString(each.revision()), Long.toString(each.bytes()), each.name()));
            table.print(out);
        }
        return ExitStatus.DONE;
    }
}
