package io.canvass.kv.tools.setup.check;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.canvass.kv.node.cluster.membership.StartConditions;
import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.node.config.HttpPorts;
import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.PeerExposure;
import io.canvass.kv.node.config.SettingsDryRun;
import io.canvass.raft.storage.DirectoryLock;
import io.canvass.raft.storage.RocksRaftStore;
import io.canvass.raft.storage.StorageIdentity;
import io.canvass.raft.storage.StoreInspection;
import org.springframework.boot.logging.LogFile;
import org.springframework.core.env.Environment;

/** Checks the directories and ports of a node that runs on this machine, as this user. The node may be running. */
final class MachineChecks {
    private static final String DATA_DIR = "kv.data-dir";

    private final KvProperties properties;
    private final ClusterPlan plan;
    private final PeerExposure peers;
    private final Environment environment;
    private final Consumer<String> notes;

    MachineChecks(SettingsDryRun settings, Consumer<String> notes) {
        this.properties = settings.properties();
        this.plan = settings.plan();
        this.peers = settings.peerExposure();
        this.environment = settings.environment();
        this.notes = notes;
    }

    /** @throws RuntimeException for the first thing that would stop the start */
    void run() {
        checkDirectories();
        DataPaths.requireNoUnfinishedRestore(properties.dataDir());
        StartConditions.require(plan, properties);
        for (String property : List.of("server.address", "management.server.address")) {
            String host = environment.getProperty(property, "");
            if (!host.isEmpty()) {
                requireListens(property, host, new InetSocketAddress(host, 0));
            }
        }
        requireListens("kv.peer.host", plan.bindHost(), new InetSocketAddress(plan.bindHost(), 0));
        try {
            if (mayBeRunning()) {
                notes.accept("A node may be running on " + properties.dataDir() + ", so its ports and its log were not checked.");
                return;
            }
            HttpPorts.requireFree(environment);
            requireListens("kv.peer.port", Integer.toString(plan.bindPort()), new InetSocketAddress(plan.bindHost(), plan.bindPort()));
            if (RocksRaftStore.isFormatted(properties.raftDirectory())) {
                checkLog();
            }
        } catch (IOException e) {
            throw new InvalidSettingException(DATA_DIR, properties.dataDir(), "it cannot be used (" + e + ")", "check its permissions");
        }
    }

    private void checkDirectories() {
        Path data = Path.of(properties.dataDir()).toAbsolutePath().normalize();
        // A node creates its data directory, but no parent.
        requireWritable(DATA_DIR, properties.dataDir(), Files.exists(data, LinkOption.NOFOLLOW_LINKS) ? data : data.resolveSibling(""));
        Stream.of(properties.raftDirectory(), properties.stateDirectory())
                .filter(Files::exists)
                .forEach(directory -> requireWritable(DATA_DIR, properties.dataDir(), directory));
        String temporary = System.getProperty("java.io.tmpdir");
        requireWritable("java.io.tmpdir", temporary, Path.of(temporary));
        LogFile log = LogFile.get(environment);
        if (log != null) {
            Path file = Path.of(log.toString()).toAbsolutePath();
            if (!Files.exists(file)) {
                requireWritable("logging.file", log.toString(),
                        Stream.iterate(file, path -> path.resolveSibling("")).filter(Files::exists).findFirst().orElseThrow());
            } else if (Files.isDirectory(file) || !Files.isWritable(file)) {
                throw new InvalidSettingException("logging.file", log.toString(), "this user cannot write to that file", "name another one");
            }
        }
    }

    /** A node that still waits for the other initial voters has a membership file, but no directory lock yet. */
    private boolean mayBeRunning() throws IOException {
        if (!RocksRaftStore.isFormatted(properties.raftDirectory())) {
            return Files.exists(properties.membershipFile());
        }
        Optional<DirectoryLock> lock = DirectoryLock.tryAcquire(properties.raftDirectory());
        if (lock.isPresent()) {
            lock.get().close();
        }
        return lock.isEmpty();
    }

    private void checkLog() throws IOException {
        // RocksDB creates files when it opens a database, and the node could not use those of another user.
        String owner = Files.getOwner(properties.raftDirectory()).getName();
        if (!owner.equals(System.getProperty("user.name"))) {
            notes.accept("The log in " + properties.dataDir() + " was not checked. To check it, run this command as " + owner + ".");
            return;
        }
        StoreInspection log = RocksRaftStore.inspect(properties.raftDirectory());
        StorageIdentity found = log.identity();
        if (!found.nodeId().equals(plan.nodeId()) || (plan.clusterIdIsExplicit() && !found.clusterId().equals(plan.clusterId()))) {
            throw new InvalidSettingException(
                    DATA_DIR, properties.dataDir(), "it has the data of node " + found.nodeId() + " of cluster " + found.clusterId(),
                    "correct kv.node.id or kv.cluster.id, or give this node its own directory");
        }
        peers.requireNoPlainPeers(log.configuration());
    }

    private static void requireWritable(String property, String value, Path directory) {
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new InvalidSettingException(
                    property, value, directory + " is not a directory that this user can write to",
                    "create it, or check its spelling, its permissions and that its volume is mounted");
        }
    }

    private static void requireListens(String property, String value, InetSocketAddress address) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
        } catch (IOException e) {
            throw new InvalidSettingException(
                    property, value, "this node cannot listen there (" + e.getMessage() + ")", "choose an address of this machine and a free port");
        }
    }
}
