package io.canvass.kv.tools;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.SettingsDryRun;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.kv.tools.setup.check.CheckSettingsCommand;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import picocli.CommandLine.Option;

/** The options of a command that works on a stopped node's data directory. */
final class StoppedNode {
    @Option(names = "--data-dir", paramLabel = "DIR", description = "The node's kv.data-dir.")
    private Optional<Path> dataDir = Optional.empty();

    @Option(names = "--node", paramLabel = "FOLDER", description = "Read the node's settings from"
            + " FOLDER/application.yaml and the environment, in place of --data-dir.")
    private Optional<Path> folder = Optional.empty();

    @Option(names = "--owner", paramLabel = "USER", description = "The node's user, who gets the files that root"
            + " creates. Default: the owner of the data directory.")
    private Optional<String> owner = Optional.empty();

    private @Nullable Settings settings;

    /** Relative paths are resolved. */
    record Settings(KvProperties properties, ClusterPlan plan, Binder binder) {
        /** @throws ToolException if the node would not start with them */
        static Settings in(Path folder) {
            if (!Files.isReadable(folder.resolve("application.yaml"))) {
                throw Offline.refused(folder.resolve("application.yaml") + " is missing, or this user cannot read it."
                        + " Nothing was changed. For an installed node, use sudo.");
            }
            try (SettingsDryRun run = SettingsDryRun.in(folder)) {
                return new Settings(run.properties(), run.plan(), Binder.get(run.environment()));
            } catch (RuntimeException e) {
                throw Offline.refused(CheckSettingsCommand.explain(e));
            }
        }

        Path dataDir() {
            return Path.of(properties.dataDir());
        }
    }

    /** Empty without {@code --node}. */
    Optional<Settings> settings() {
        if (folder.isPresent() == dataDir.isPresent()) {
            throw new ToolException(ExitStatus.USAGE, folder.isPresent()
                    ? "The node's settings name its data directory. Leave out --data-dir."
                    : "Name the node with --data-dir or --node. For an installed node, run 'sudo canvass' in place of"
                            + " kvctl.");
        }
        if (settings == null && folder.isPresent()) {
            settings = Settings.in(folder.get());
        }
        return Optional.ofNullable(settings);
    }

    Path dataDir() {
        return settings().map(Settings::dataDir).or(() -> dataDir).orElseThrow().toAbsolutePath().normalize();
    }

    /** A command that forms a new cluster must not leave a node that refuses its own data. */
    void requireNoClusterId() {
        if (settings().filter(node -> node.plan().clusterIdIsExplicit()).isPresent()) {
            throw Offline.refused("The node's settings have kv.cluster.id, but the new cluster gets another ID."
                    + " Nothing was changed. Remove that setting on every node.");
        }
    }

    /** Runs a task that opens the data directory. See {@link Offline#call} and {@link DataOwner#run}. */
    <T> T call(Callable<T> task) throws Exception {
        return Offline.call(() -> DataOwner.run(dataDir(), owner, task));
    }
}
