package io.canvass.kv.node.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;

import io.canvass.kv.store.model.Commands;
import io.canvass.raft.transport.PeerIdentity;
import io.canvass.raft.transport.PeerTls;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.Pattern;
import org.hibernate.validator.constraints.time.DurationMax;
import org.hibernate.validator.constraints.time.DurationMin;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;
import org.springframework.validation.annotation.Validated;

/**
 * All settings under {@code kv.}. A value out of range, conflicting values or an unknown name stop the node from
 * starting. Immutable.
 *
 * @param node this node's identity
 * @param dataDir Directory for all of this node's persistent data
 * @param cluster bootstrap and joining
 * @param peer connections between nodes
 * @param raft consensus
 * @param value limits on values
 * @param request limits on client requests
 * @param stream streamed range reads
 * @param forward forwarding of writes to the leader
 * @param health health probes
 * @param shutdown graceful shutdown
 * @param backup backup snapshots
 * @param disk free space monitoring
 * @param check background integrity checks
 * @param history retention of old revisions
 * @param lease lease expiry
 * @param lock limits on waiting for locks and elections
 * @param txn limits on transactions
 * @param requirePreconditionPrefixes Key prefixes under which puts and deletes require a precondition. Adding to a counter does not
 * @param watch watch streams and long polls
 * @param read read consistency
 * @param memory memory budget
 * @param security authentication and auditing
 * @param etcd the port for etcd's clients
 * @param console the web console
 */
@Validated
@ConfigurationProperties(prefix = KvProperties.PREFIX, ignoreUnknownFields = false)
public record KvProperties(
        @Valid @DefaultValue Node node,
        // Not a Path, because Spring would resolve a relative path against the class path first.
        @NotBlank(message = "must name a directory") @DefaultValue("./data") String dataDir,
        @Valid @DefaultValue Cluster cluster,
        @Valid @DefaultValue Peer peer,
        @Valid @DefaultValue Raft raft,
        @Valid @DefaultValue Value value,
        @Valid @DefaultValue Request request,
        @Valid @DefaultValue Stream stream,
        @Valid @DefaultValue Forward forward,
        @Valid @DefaultValue Health health,
        @Valid @DefaultValue Shutdown shutdown,
        @Valid @DefaultValue Backup backup,
        @Valid @DefaultValue Disk disk,
        @Valid @DefaultValue Check check,
        @Valid @DefaultValue History history,
        @Valid @DefaultValue Read read,
        @Valid @DefaultValue Watch watch,
        @Valid @DefaultValue Lease lease,
        @Valid @DefaultValue Lock lock,
        @Valid @DefaultValue Txn txn,
        @DefaultValue Memory memory,
        @Valid @DefaultValue Security security,
        @Valid @DefaultValue Etcd etcd,
        @DefaultValue Console console,
        @DefaultValue List<@NotEmpty(message = "must not contain an empty prefix") String>
                requirePreconditionPrefixes) {
    public static final String PREFIX = "kv";
    /** Subdirectory of the data directory for the Raft store. */
    public static final String RAFT = "raft";
    /** Subdirectory of the data directory for the state store. */
    public static final String STATE = "state";
    /** Name of the {@link #healFile}. */
    public static final String HEAL = "HEAL";

    public KvProperties {
        requirePreconditionPrefixes = List.copyOf(requirePreconditionPrefixes);
        if (etcd.isOn() && etcd.maxRequestSize().compareTo(Value.DEFAULT) > 0) {
            DataSize write = Collections.min(List.of(etcd.maxRequestSize(), raft.maxUncommittedSize(), forward.maxInFlightSize(),
                    SettingConstraints.largestIn(peer.maxMessageSize())));
            value = value.raisedTo(write);
            request = request.raisedTo(write);
        }
        SettingConstraints.requireAtMost(
                "kv.request.max-size", request.maxSize(), "kv.raft.max-uncommitted-size", raft.maxUncommittedSize());
        SettingConstraints.requireFitsMessage("kv.request.max-size", request.maxSize(), peer.maxMessageSize());
        SettingConstraints.requireAtMost(
                "kv.request.max-size", request.maxSize(), "kv.forward.max-in-flight-size", forward.maxInFlightSize());
        SettingConstraints.requireAtMost(
                "kv.value.max-size", value.maxSize(), "kv.raft.max-uncommitted-size", raft.maxUncommittedSize());
        SettingConstraints.requireLeaseFits(read.lease(), raft.electionTimeout());
        SettingConstraints.requireFitsMessage("kv.value.max-size", value.maxSize(), peer.maxMessageSize());
        SettingConstraints.requireFitsMessage("kv.raft.max-append-size", raft.maxAppendSize(), peer.maxMessageSize());
        SettingConstraints.requireAtMost(
                "kv.value.max-size", value.maxSize(), "kv.forward.max-in-flight-size", forward.maxInFlightSize());
    }

    /** The most entries in each list of a transaction on the etcd port. */
    public int etcdTxnListEntries() {
        return Objects.requireNonNullElse(etcd.maxTxnOps(), txn.maxOps() == Txn.DEFAULT_OPS ? Etcd.DEFAULT_TXN_OPS : txn.maxOps());
    }

    /** The most entries in all lists together: enough for three full lists, and a fourth in nested transactions. */
    public int etcdTxnEntries() {
        return Math.max(txn.maxOps(), 4 * etcdTxnListEntries());
    }

    /** Holds the log, the epoch and the vote. */
    public Path raftDirectory() {
        return DataPaths.raft(Path.of(dataDir));
    }

    public Path stateDirectory() {
        return DataPaths.state(Path.of(dataDir));
    }

    /** If this file exists, the next start first fetches the state from a peer. */
    public Path healFile() {
        return Path.of(dataDir).resolve(HEAL);
    }

    /** Exists if this node was removed from its cluster, and records when and how. */
    public Path removedFile() {
        return Path.of(dataDir).resolve("REMOVED");
    }

    /** Holds the membership information that this node keeps outside its log. */
    public Path membershipFile() {
        return Path.of(dataDir).resolve("MEMBERSHIP");
    }

    /** Exists if this node formed a separate cluster while its original cluster kept running, and names the cluster. */
    public Path outsideFile() {
        return Path.of(dataDir).resolve("OUTSIDE");
    }

    /**
     * Exists if the members rejected this directory because another process runs on a copy of it. Contains the
     * explanation.
     */
    public Path copiedFile() {
        return Path.of(dataDir).resolve("COPIED");
    }

    /** Holds snapshots that are being sent to or received from peers. */
    public Path snapshotDirectory() {
        return DataPaths.snapshots(Path.of(dataDir));
    }

    /**
     * @param id Permanent name of this node. A node that is not in kv.cluster.voters joins the cluster of the listed
     *     nodes
     * @param url Base URL at which clients reach this node. Defaults to the URL in kv.cluster.voters, or to this node's
     *     peer host with server.port
     */
    public record Node(
            @Pattern(
                            regexp = Voter.ID_PATTERN,
                            message = "must be 1 to 63 letters, digits, '.', '_' or '-', starting with a letter or digit")
                    @DefaultValue("kv-1")
                    String id,
            @DefaultValue("") String url) {}

    /**
     * @param id Cluster ID. By default, each new cluster generates one. The ID is stored at the first start, and at
     *     later starts this setting must match the stored ID. Never reuse the ID of an earlier cluster
     * @param voters Initial voters, each as id@host:peerPort or id@host:peerPort=httpUrl. Use the same list on all
     *     nodes, or leave it empty for a single node. On a joining node, list some current members
     * @param autoJoin Whether this node asks to join if it is not a member, and accepts such requests while it is the
     *     leader
     * @param confirmNew Confirms that this node has no earlier cluster. Required only if the data directory is empty,
     *     the node is alone in kv.cluster.voters, and other machines can reach its peer port. Remove this setting after
     *     the first start
     * @param formDelay How long a node with an empty data directory listens for members of an existing cluster before
     *     it forms a new one
     * @param replaceAfter How long a voter must be disconnected before a node with the same ID and a new data directory
     *     replaces it automatically. Set it above the longest reboot time
     */
    public record Cluster(
            @Nullable UUID id,
            @DefaultValue List<String> voters,
            @DefaultValue("true") boolean autoJoin,
            @DefaultValue("false") boolean confirmNew,
            @DurationMin(millis = 0, message = FORM_DELAY_RANGE) @DurationMax(minutes = 10, message = FORM_DELAY_RANGE)
                    @DefaultValue("2s")
                    Duration formDelay,
            @DurationMin(seconds = 1, message = REPLACE_RANGE) @DurationMax(days = 365, message = REPLACE_RANGE)
                    @DefaultValue("15m")
                    Duration replaceAfter) {
        private static final String FORM_DELAY_RANGE = "must be from 0s to 10m";
        private static final String REPLACE_RANGE = "must be from 1s to 365d";

        public Cluster {
            voters = List.copyOf(voters);
        }
    }

    /**
     * @param host Address to listen on for peers. Defaults to loopback if this node's peer address is a loopback
     *     address, otherwise to all interfaces
     * @param port Port to listen on for peers. Defaults to this node's port in kv.cluster.voters or kv.peer.advertise,
     *     otherwise to 9080
     * @param advertise The host:port at which peers reach a node that is not in kv.cluster.voters. Optional if
     *     kv.peer.host is a specific address or all nodes are on this machine
     * @param maxMessageSize Maximum size of a message between peers. Use the same value on all nodes. It must exceed
     *     the largest request and the read limit of a transaction (8 MiB). Do not lower it: a new node would reject
     *     larger entries that are already in the log
     * @param insecure Allows peers without TLS beyond loopback, or together with authentication. Anyone who can reach
     *     the peer port then has full access
     * @param tls TLS between nodes
     */
    public record Peer(
            @DefaultValue("") String host,
            @Min(value = 0, message = "must be from 0 to 65535") @Max(value = 65_535, message = "must be from 0 to 65535")
                    @Nullable Integer port,
            @DefaultValue("") String advertise,
            @DataSizeBetween(min = "10MB", max = "256MB") @DefaultValue("16MB") DataSize maxMessageSize,
            @DefaultValue("false") boolean insecure,
            @Valid @DefaultValue Tls tls) {}

    /**
     * @param bundle Name of the spring.ssl.bundle with this node's certificate and its peers' CAs. It is
     *     required if other machines can reach the peer port, or if a node with authentication has peers
     * @param mode In `require` mode, all connections use TLS. In `dial` mode, incoming connections may be plaintext. In
     *     `accept` mode, incoming connections may be plaintext and outgoing connections always are. Use `accept` and
     *     `dial` only to move a running cluster to TLS
     * @param identity Patterns for the node's name in its certificate. Each starts with dns: or uri: and contains {id}.
     *     A certificate must match at least one
     */
    public record Tls(
            @DefaultValue("") String bundle,
            @DefaultValue("require") PeerTls.Mode mode,
            @DefaultValue(PeerIdentity.DEFAULT_FORM) List<String> identity) {
        public Tls {
            identity = List.copyOf(identity);
        }

        public boolean isOn() {
            return !bundle.isEmpty();
        }
    }

    /**
     * @param electionTimeout How long the leader may be silent before the followers ask, in turn, to replace it
     * @param crashDetection Whether followers replace a leader at once if its port refuses connections or its node has
     *     restarted. Otherwise they wait for the election timeout
     * @param detours Whether this node dials a peer through a third member while their link is broken, and relays such
     *     connections for others
     * @param heartbeatInterval Time between the heartbeats of an idle leader. At most half the election timeout
     * @param commitDelay How long the leader waits for another message to carry a new commit index before it sends the
     *     index separately. A follower on which watches or requests wait gets it at once
     * @param diskStallLimit How long one sync of the log may take before the leader resigns. The leader stays if the other
     *     voters report that their disks are about as slow. Up to the default, it hands over to a healthy voter after three
     *     election timeouts
     * @param priority This node's priority as leader. A leader hands over to a voter with a higher priority that has been
     *     healthy and current for ten seconds
     * @param handOverWhenSlow Whether a leader hands over to a voter that would have been several times faster for ten
     *     seconds. A leader that makes no progress hands over regardless
     * @param protocolVersion Highest peer protocol version to use. A cap on one node keeps a rollback possible
     * @param preVote Whether this node uses Pre-Vote. Turn it off only to see the disruption that it prevents
     * @param maxAppendSize Maximum size of one append request to a peer
     * @param maxInFlightAppends Maximum number of append requests in flight to one peer
     * @param maxInFlightSize Maximum bytes in flight to one peer
     * @param maxUncommittedSize Size of uncommitted entries at which the leader rejects writes
     * @param maxPendingReads Maximum number of reads waiting for the leader's confirmation
     * @param maxTailSize Maximum size of the recent log entries kept in memory
     * @param log log compaction
     * @param snapshot snapshots for peers that need compacted entries
     * @param promotion promotion of observers to voters
     */
    public record Raft(
            @DurationMin(millis = 50, message = ELECTION_RANGE) @DurationMax(seconds = 60, message = ELECTION_RANGE)
                    @DefaultValue("1s")
                    Duration electionTimeout,
            @DefaultValue("true") boolean crashDetection,
            @DefaultValue("true") boolean detours,
            @DurationMin(millis = 1, message = "must be at least 1ms") @DefaultValue("100ms") Duration heartbeatInterval,
            @DurationMin(millis = 0, message = "must be at least 0ms") @DefaultValue("2ms") Duration commitDelay,
            @DurationMin(millis = 50, message = "must be at least 50ms") @DefaultValue("5s") Duration diskStallLimit,
            @Min(value = 0, message = "must be from 0 to 100") @Max(value = 100, message = "must be from 0 to 100") @DefaultValue("0")
                    int priority,
            @DefaultValue("true") boolean handOverWhenSlow,
            @Min(value = 15, message = "must be from 15 to 16") @Max(value = 16, message = "must be from 15 to 16")
                    @DefaultValue("16")
                    int protocolVersion,
            @DefaultValue("true") boolean preVote,
            @DataSizeBetween(min = "1KB", max = "64MB") @DefaultValue("1MB") DataSize maxAppendSize,
            @Min(value = 1, message = "must be from 1 to 65536") @Max(value = 65_536, message = "must be from 1 to 65536")
                    @DefaultValue("64")
                    int maxInFlightAppends,
            @DataSizeBetween(min = "1KB", max = "1GB") @DefaultValue("16MB") DataSize maxInFlightSize,
            @DataSizeBetween(min = "1KB", max = "1GB") @DefaultValue("64MB") DataSize maxUncommittedSize,
            @Min(value = 1, message = "must be at least 1") @DefaultValue("10000") int maxPendingReads,
            @DataSizeBetween(min = "1KB", max = "1GB") @DefaultValue("8MB") DataSize maxTailSize,
            @Valid @DefaultValue Log log,
            @Valid @DefaultValue Snapshot snapshot,
            @Valid @DefaultValue Promotion promotion) {
        private static final String ELECTION_RANGE = "must be from 50ms to 60s";

        public Raft {
            SettingConstraints.requireHeartbeatFits(heartbeatInterval, electionTimeout);
            SettingConstraints.requireProtocolServed(protocolVersion);
        }
    }

    /**
     * @param compactSize Size of new log entries that triggers compaction
     * @param compactEntries Number of new log entries that triggers compaction
     * @param keepSize Size of recent entries that compaction keeps for lagging peers. A peer that stays further
     *     behind gets a snapshot
     * @param keepEntries Number of recent entries that compaction keeps for lagging peers
     * @param holdSize Maximum size of the entries kept for a peer while it catches up or receives a snapshot. If more
     *     than this is written meanwhile, the peer needs a new snapshot
     * @param holdEntries Maximum number of entries kept for a peer while it catches up or receives a snapshot
     */
    public record Log(
            @DataSizeBetween(min = "1KB", max = "64GB") @DefaultValue("64MB") DataSize compactSize,
            @Min(value = 1, message = "must be at least 1") @DefaultValue("200000") long compactEntries,
            @DataSizeBetween(min = "1KB", max = "64GB") @DefaultValue("32MB") DataSize keepSize,
            @Min(value = 0, message = "must be at least 0") @DefaultValue("100000") long keepEntries,
            @DataSizeBetween(min = "1KB", max = "1TB") @DefaultValue("1GB") DataSize holdSize,
            @Min(value = 0, message = "must be at least 0") @DefaultValue("10000000") long holdEntries) {
        public Log {
            SettingConstraints.requireAtLeast("kv.raft.log.hold-size", holdSize, "kv.raft.log.keep-size", keepSize);
            SettingConstraints.requireAtLeast("kv.raft.log.hold-entries", holdEntries, "kv.raft.log.keep-entries", keepEntries);
        }
    }

    /** @param bytesPerSecond Rate limit for sending a snapshot to one peer, or 0 for no limit */
    public record Snapshot(
            @Min(value = 0, message = "must be at least 0") @DefaultValue("0") long bytesPerSecond) {}

    /**
     * @param maxLag An observer is promoted after it has stayed within this many entries of the leader for ten seconds
     */
    public record Promotion(@Min(value = 0, message = "must be at least 0") @DefaultValue("1000") long maxLag) {}

    /** @param maxSize Maximum size of a value */
    public record Value(@DataSizeBetween(min = "1B", max = "8MB") @DefaultValue("1536KB") DataSize maxSize) {
        private static final DataSize DEFAULT = DataSize.ofKilobytes(1536);
        private static final DataSize LARGEST = DataSize.ofMegabytes(8);

        public int maxBytes() {
            return Math.toIntExact(maxSize.toBytes());
        }

        /** Raises the limit only if it has its default value. */
        private Value raisedTo(DataSize size) {
            return maxSize.equals(DEFAULT) && size.compareTo(DEFAULT) > 0 ? new Value(Collections.min(List.of(size, LARGEST))) : this;
        }
    }

    /**
     * @param timeout Maximum time before a client request gets a response
     * @param maxInFlight Maximum number of writes and linearizable reads in progress on this node, including those
     *     waiting for a leader
     * @param maxSize Maximum decoded size of the keys and values in one transaction
     * @param maxRate Maximum requests per second from one client address, or 0 for no limit
     * @param headTimeout Time limit for receiving a request's headers, counted from the first byte. After it, the
     *     connection is closed
     * @param bodyTimeout Time limit for receiving a request body, or one line of a batch or import
     */
    public record Request(
            @DurationMin(millis = 1, message = "must be from 1ms to 10m")
                    @DurationMax(minutes = 10, message = "must be from 1ms to 10m")
                    @DefaultValue("10s")
                    Duration timeout,
            @Min(value = 1, message = "must be at least 1") @DefaultValue("10000") int maxInFlight,
            @DataSizeBetween(min = "1KB", max = "64MB") @DefaultValue("2MB") DataSize maxSize,
            @Min(value = 0, message = RATE_RANGE) @Max(value = 1_000_000, message = RATE_RANGE) @DefaultValue("0")
                    int maxRate,
            @DurationMin(millis = 100, message = HEAD_RANGE) @DurationMax(minutes = 10, message = HEAD_RANGE) @DefaultValue("30s")
                    Duration headTimeout,
            @DurationMin(millis = 100, message = BODY_RANGE) @DurationMax(hours = 1, message = BODY_RANGE) @DefaultValue("60s")
                    Duration bodyTimeout) {
        private static final String HEAD_RANGE = "must be from 100ms to 10m";
        private static final String BODY_RANGE = "must be from 100ms to 1h";
        private static final String RATE_RANGE = "must be from 0 to 1000000";
        private static final DataSize DEFAULT_SIZE = DataSize.ofMegabytes(2);

        /** Raises the limit only if it has its default value. */
        private Request raisedTo(DataSize size) {
            return maxSize.equals(DEFAULT_SIZE) && size.compareTo(maxSize) > 0
                    ? new Request(timeout, maxInFlight, size, maxRate, headTimeout, bodyTimeout)
                    : this;
        }
    }

    /**
     * @param total Memory budget of the process, as a size or as a percentage of the machine's memory (in a container,
     *     of the container's memory limit). The state store gets what remains after the heap, the JVM and the log. If
     *     unset, the state store uses 32 MiB of cache and 16 MiB of write buffers
     */
    public record Memory(@DefaultValue("") String total) {}

    /**
     * @param port Port for etcd's v3 API, usually 2379. It uses the address and TLS settings of the HTTP port. The API is
     *     off until this is set
     * @param metricsPort Port that serves only etcd's /metrics and probes, without TLS or credentials, usually 2381. It needs
     *     kv.etcd.port
     * @param url URL of this node's etcd port in etcd's member list. By default, the host of its HTTP URL with the etcd port
     * @param maxRequestSize Maximum size of one write on the etcd port. A larger size also raises kv.value.max-size and
     *     kv.request.max-size, if they have their defaults
     * @param maxTxnOps Maximum number of entries in each list of a transaction on the etcd port. If unset, 128, or
     *     kv.txn.max-ops if that is not its default
     * @param maxConnections Maximum number of open connections on the etcd port
     */
    public record Etcd(
            @Min(value = 0, message = "must be from 0 to 65535") @Max(value = 65_535, message = "must be from 0 to 65535")
                    @Nullable Integer port,
            @Min(value = 1, message = "must be from 1 to 65535") @Max(value = 65_535, message = "must be from 1 to 65535")
                    @Nullable Integer metricsPort,
            @DefaultValue("") String url,
            @DataSizeBetween(min = "1KB", max = "64MB") @DefaultValue("1536KB") DataSize maxRequestSize,
            @Min(value = 1, message = "must be from 1 to 10000") @Max(value = 10_000, message = "must be from 1 to 10000")
                    @Nullable Integer maxTxnOps,
            @Min(value = 1, message = "must be from 1 to 1000000") @Max(value = 1_000_000, message = "must be from 1 to 1000000")
                    @DefaultValue("10000")
                    int maxConnections) {
        private static final int DEFAULT_TXN_OPS = 128;

        public Etcd {
            url = url.isEmpty() ? url : SettingConstraints.etcdUrl(url);
        }

        public boolean isOn() {
            return port != null;
        }
    }

    /** @param maxOps Maximum number of comparisons and operations in one transaction */
    public record Txn(
            @Min(value = 1, message = "must be from 1 to 10000") @Max(value = 10_000, message = "must be from 1 to 10000")
                    @DefaultValue("512")
                    int maxOps) {
        private static final int DEFAULT_OPS = 512;
    }

    /** @param maxOpen Maximum number of concurrent streamed range reads and exports on this node's HTTP port */
    public record Stream(
            @Min(value = 1, message = "must be from 1 to 1000") @Max(value = 1000, message = "must be from 1 to 1000")
                    @DefaultValue("16")
                    int maxOpen) {}

    /**
     * @param maxInFlight Maximum number of forwarded writes in flight from one node to the leader
     * @param maxInFlightSize Maximum size of the forwarded writes in flight to the leader
     */
    public record Forward(
            @Min(value = 1, message = "must be from 1 to 65536") @Max(value = 65_536, message = "must be from 1 to 65536")
                    @DefaultValue("1024")
                    int maxInFlight,
            @DataSizeBetween(min = "1KB", max = "1GB") @DefaultValue("64MB") DataSize maxInFlightSize) {}

    /**
     * @param minFree Free space to reserve on each data disk, capped at a tenth of the disk. When less space is free,
     *     writes that need space are rejected
     * @param interval Time between free space checks
     */
    public record Disk(
            @DataSizeBetween(min = "0B", max = "1TB") @DefaultValue("512MB") DataSize minFree,
            @DurationMin(millis = 100, message = "must be from 100ms to 1m")
                    @DurationMax(minutes = 1, message = "must be from 100ms to 1m")
                    @DefaultValue("1s")
                    Duration interval) {}

    /**
     * @param interval Time between the leader's checks of the replicas' state hashes and disks
     * @param scrubInterval Time between scrubs, which verify the checksums of all state files. 0 disables scrubbing
     * @param scrubBytesPerSecond Rate limit for the disk reads of a scrub
     */
    public record Check(
            @DurationMin(millis = 100, message = "must be from 100ms to 1h")
                    @DurationMax(hours = 1, message = "must be from 100ms to 1h")
                    @DefaultValue("5s")
                    Duration interval,
            @DurationMin(millis = 0, message = "must not be negative") @DefaultValue("24h") Duration scrubInterval,
            @DataSizeBetween(min = "1KB", max = "10GB") @DefaultValue("16MB") DataSize scrubBytesPerSecond) {}

    /**
     * @param maxAge How long history is kept. Unless this is set, history that is older than an hour is kept only
     *     while all history fits in 128 MiB
     * @param maxRevisions Maximum number of revisions to keep. It can be exceeded by 1%
     * @param maxSize Maximum size of the replaced and deleted values that are kept, before compression. A nearly full
     *     disk lowers it. Without it, only the free space limits the size, and not even that if kv.history.max-age or
     *     kv.history.max-revisions is set
     * @param interval Time between checks for history to compact. The size is checked at least once a second
     */
    public record History(
            @DurationMin(seconds = 1, message = "must be from 1s to 3650d")
                    @DurationMax(days = 3650, message = "must be from 1s to 3650d")
                    @DefaultValue("30d")
                    Duration maxAge,
            @Min(100) @Max(1_000_000_000_000L) @DefaultValue("1000000") long maxRevisions,
            @DataSizeBetween(min = "1MB", max = "1024TB") @Nullable DataSize maxSize,
            @DurationMin(millis = 100, message = "must be from 100ms to 1h")
                    @DurationMax(hours = 1, message = "must be from 100ms to 1h")
                    @DefaultValue("10s")
                    Duration interval) {}

    /**
     * @param tick Time between the leader's checks for expired leases. A lease's expiry can be delayed by up to this
     *     time
     */
    public record Lease(
            @DurationMin(millis = 10, message = "must be from 10ms to 10s")
                    @DurationMax(seconds = 10, message = "must be from 10ms to 10s")
                    @DefaultValue("100ms")
                    Duration tick) {}

    /**
     * @param maxWait Maximum time a request may wait for a lock
     * @param maxWaiting Maximum number of requests waiting for locks and elections on this node
     */
    public record Lock(
            @DurationMin(seconds = 1, message = "must be from 1s to 1h")
                    @DurationMax(hours = 1, message = "must be from 1s to 1h")
                    @DefaultValue("10m")
                    Duration maxWait,
            @Min(value = 1, message = "must be from 1 to 1000000") @Max(value = 1_000_000, message = "must be from 1 to 1000000")
                    @DefaultValue("2000")
                    int maxWaiting) {}

    /**
     * @param maxStreams Maximum number of open watch streams and long polls on this node. Ten watches of one stream
     *     count as one
     * @param bufferSize Maximum size of the keys and values buffered for one stream. A stream that exceeds it continues
     *     from history
     * @param bufferRevisions Maximum number of revisions buffered for one stream
     * @param maxBufferedSize Maximum size of all stream buffers together, counting shared data once. Above it, the
     *     slowest stream continues from history
     * @param progressInterval Time between progress events on a stream. The node also uses these events to detect
     *     disconnected clients
     * @param maxWait Maximum wait time of a long poll
     */
    public record Watch(
            @Min(value = 1, message = "must be from 1 to 100000") @Max(value = 100_000, message = "must be from 1 to 100000")
                    @DefaultValue("6000")
                    int maxStreams,
            @DataSizeBetween(min = "1KB", max = "64MB") @DefaultValue("1MB") DataSize bufferSize,
            @Min(value = 1, message = "must be from 1 to 1000000") @Max(value = 1_000_000, message = "must be from 1 to 1000000")
                    @DefaultValue("1024")
                    int bufferRevisions,
            @DataSizeBetween(min = "1MB", max = "64GB") @DefaultValue("64MB") DataSize maxBufferedSize,
            @DurationMin(millis = 100, message = "must be from 100ms to 10m")
                    @DurationMax(minutes = 10, message = "must be from 100ms to 10m")
                    @DefaultValue("15s")
                    Duration progressInterval,
            @DurationMin(seconds = 1, message = "must be from 1s to 1h")
                    @DurationMax(hours = 1, message = "must be from 1s to 1h")
                    @DefaultValue("10m")
                    Duration maxWait) {
        public Watch {
            SettingConstraints.requireAtMost(
                    "kv.watch.buffer-size", bufferSize, "kv.watch.max-buffered-size", maxBufferedSize);
        }
    }

    /** @param lease reads that the leader serves without contacting a quorum */
    public record Read(@Valid @DefaultValue ReadLease lease) {}

    /**
     * @param enabled Whether to accept reads with consistency=lease. Such reads rely on the leader's lease only if a
     *     majority of the voters enable this setting. Otherwise a quorum confirms each read, as for linearizable reads
     * @param maxClockDrift Maximum drift between two nodes' monotonic clocks during one election timeout
     */
    public record ReadLease(
            @DefaultValue("false") boolean enabled,
            @DurationMin(millis = 1, message = "must be at least 1ms") @DefaultValue("100ms") Duration maxClockDrift) {}

    public record Health(@DefaultValue Readiness readiness, @Valid @DefaultValue Liveness liveness) {}

    /** @param requireLeader Whether readiness fails after three election timeouts without a leader, or seven while a majority answers */
    public record Readiness(@DefaultValue("true") boolean requireLeader) {}

    /** @param stuckLimit How long the consensus loop or a disk write may hang before liveness fails */
    public record Liveness(
            @DurationMin(seconds = 1, message = "must be at least 1s") @DefaultValue("30s") Duration stuckLimit) {}

    /**
     * @param lameDuck How long a stopping node keeps serving before it refuses new connections. During this time, the
     *     node closes each connection after its next response
     */
    public record Shutdown(
            @DurationMin(millis = 0, message = LAME_DUCK_RANGE) @DurationMax(seconds = 15, message = LAME_DUCK_RANGE)
                    @DefaultValue("1s")
                    Duration lameDuck) {
        private static final String LAME_DUCK_RANGE = "must be from 0s to 15s";
    }

    /**
     * @param bytesPerSecond Rate limit for reading and sending a backup snapshot, or 0 for no limit
     * @param maxDuration Time limit for a scheduled backup, or to download or verify a snapshot. The snapshot's temporary copy uses disk
     *     space for up to this long
     * @param maxVerifySize Maximum size of a snapshot to verify. Verification needs free space on the data disk equal
     *     to the snapshot's size
     * @param destination Where the leader puts scheduled backups: a folder, or s3://bucket/prefix. Empty for none
     * @param schedule An interval from 1s to 366d, or a cron expression with five fields in UTC
     * @param keep Number of newest scheduled backups to keep, or 0 to delete none
     * @param keepDaily Number of days whose last backup is kept too
     * @param recipients Up to 100 public age keys. Each one's secret key can decrypt the scheduled backups. Empty for no encryption
     * @param s3 the store of an s3:// destination
     */
    public record Backup(
            @Min(value = 0, message = "must be at least 0") @DefaultValue("0") long bytesPerSecond,
            @DurationMin(seconds = 1, message = BACKUP_RANGE) @DurationMax(hours = 168, message = BACKUP_RANGE)
                    @DefaultValue("1h")
                    Duration maxDuration,
            @DataSizeBetween(min = "1KB", max = "16TB") @DefaultValue("16GB") DataSize maxVerifySize,
            @DefaultValue("") String destination,
            @DefaultValue("1h") String schedule,
            @Min(value = 0, message = KEEP_RANGE) @Max(value = 10_000, message = KEEP_RANGE) @DefaultValue("24") int keep,
            @Min(value = 0, message = KEEP_RANGE) @Max(value = 10_000, message = KEEP_RANGE) @DefaultValue("7") int keepDaily,
            @DefaultValue List<String> recipients,
            @DefaultValue S3 s3) {
        private static final String BACKUP_RANGE = "must be from 1s to 168h";
        private static final String KEEP_RANGE = "must be from 0 to 10000";

        public Backup {
            recipients = recipients.stream().map(String::strip).toList();
        }
    }

    /**
     * @param endpoint URL of the S3-compatible store. Required for an s3:// destination
     * @param region The bucket's region
     * @param pathStyle Whether the bucket goes into the path, and not into the host name
     * @param credentialsFile File with the lines AWS_ACCESS_KEY_ID=... and AWS_SECRET_ACCESS_KEY=..., or a folder with files of those
     *     names. It is read for each request
     * @param caFile PEM file with the CA certificates of the store and the token service. By default, Java's CAs are
     *     trusted
     * @param roleArn The role to assume with a web identity token, in place of a credentials file
     * @param webIdentityTokenFile File with the token for the role. It is read for each session
     * @param stsEndpoint URL of the token service (STS) that grants the role
     * @param proxy URL of an HTTP proxy for the store and the token service, such as http://proxy:3128
     * @param proxyCredentialsFile File with the line USER:PASSWORD, for the proxy's Basic authentication
     * @param serverSideEncryption The encryption that each upload requests from the store: AES256, aws:kms or
     *     aws:kms:dsse. Empty leaves it to the bucket
     * @param kmsKeyId The ID or ARN of the key for aws:kms and aws:kms:dsse. Empty for the store's default key
     */
    public record S3(
            @DefaultValue("") String endpoint,
            @DefaultValue("us-east-1") String region,
            @DefaultValue("true") boolean pathStyle,
            @DefaultValue("") String credentialsFile,
            @DefaultValue("") String caFile,
            @DefaultValue("") String roleArn,
            @DefaultValue("") String webIdentityTokenFile,
            @DefaultValue("") String stsEndpoint,
            @DefaultValue("") String proxy,
            @DefaultValue("") String proxyCredentialsFile,
            @DefaultValue("") String serverSideEncryption,
            @DefaultValue("") String kmsKeyId) {}

    /** @param enabled Whether this node serves the web console at /ui/ */
    public record Console(@DefaultValue("true") boolean enabled) {}

    /**
     * @param authentication Whether requests need a token or a client certificate. Use the same value on all nodes. If
     *     it is off, the node may listen only on loopback
     * @param insecure Allows listening on addresses other than loopback without authentication, and implies
     *     kv.peer.insecure. Anyone who can reach the node then has full access
     * @param adminTokenFile File with the initial admin token, or with sha256: followed by the token's hash
     * @param auditEntries Number of recent audit entries kept in memory for GET /v1/audit
     * @param auditWrites Whether to also audit changes to keys, leases and locks
     * @param trustedOrigins Origins of other sites whose web pages may send writes, such as https://app.example. A node
     *     without authentication also serves their host names
     * @param issuers The [issuers](../operate/sign-in.md#issuers) whose JWTs this node accepts, by name
     */
    public record Security(
            @DefaultValue("false") boolean authentication,
            @DefaultValue("false") boolean insecure,
            @DefaultValue("") String adminTokenFile,
            @Min(value = 1, message = AUDIT_RANGE) @Max(value = 100_000, message = AUDIT_RANGE) @DefaultValue("1000")
                    int auditEntries,
            @DefaultValue("false") boolean auditWrites,
            @DefaultValue List<@Pattern(regexp = "https?://[^/?#@*\\s]+", message = ORIGIN_FORM) String> trustedOrigins,
            @DefaultValue Map<String, Issuer> issuers) {
        private static final String AUDIT_RANGE = "must be from 1 to 100000";
        static final String ORIGIN_FORM = "must be a scheme, a host and an optional port, such as https://app.example";

        public Security {
            trustedOrigins = List.copyOf(trustedOrigins);
            issuers = Collections.unmodifiableMap(new TreeMap<>(issuers));
        }
    }

    /**
     * @param url The tokens' iss claim, where the node discovers the keys
     * @param audience What the tokens' aud claim must contain
     * @param nameClaim The claim that names the caller in the history and the audit log
     * @param singleTenant Whether all tokens are your organization's, so that an identity needs no claim that names its
     *     owner. Defaults to true if the URL names a tenant, as that of a Keycloak realm does
     * @param ownerClaims Further claims that name an owner, because the issuer gives each value to only one tenant
     * @param caFile PEM file with the CAs of the issuer's HTTPS
     * @param keysFile File with the issuer's public keys as a JWK set. The node then never calls the issuer
     * @param kubernetesTokenFile File with the node's own service account token. The URL is then the API server's
     * @param signIn Whether the console and kvctl sign people in here, with the audience as their client ID
     * @param scope The scopes that they request, separated by spaces
     * @param proxy URL of an HTTP proxy for this issuer, such as http://proxy:3128
     * @param proxyCredentialsFile File with the line USER:PASSWORD, for the proxy's Basic authentication
     */
    public record Issuer(
            @DefaultValue("") String url,
            @DefaultValue("") String audience,
            @DefaultValue("sub") String nameClaim,
            @Nullable Boolean singleTenant,
            @DefaultValue List<String> ownerClaims,
            @DefaultValue("") String caFile,
            @DefaultValue("") String keysFile,
            @DefaultValue("") String kubernetesTokenFile,
            @DefaultValue("false") boolean signIn,
            @DefaultValue("openid profile email") String scope,
            @DefaultValue("") String proxy,
            @DefaultValue("") String proxyCredentialsFile) {
        public static final String PREFIX = "kv.security.issuers";

        public Issuer {
            ownerClaims = List.copyOf(ownerClaims);
        }
    }
}
