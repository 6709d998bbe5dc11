package io.canvass.kv.tools.rollout;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.canvass.client.CanvassException;
import io.canvass.client.InternalCalls.Message;
import io.canvass.client.InternalCalls.Response;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.maintenance.backup.InvalidSnapshotException;
import io.canvass.kv.node.maintenance.backup.SnapshotHeader;
import io.canvass.kv.node.maintenance.backup.archive.Age;
import io.canvass.kv.node.maintenance.backup.archive.StoredBackup;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks a cluster before a rollout, using the leader's view and each member's own report. Not thread-safe.
 */
final class Preflight {
    /** A member with this version already applies this release's rules for identities and for peers on loopback. */
    static final int STRICT_PROTOCOL = 16;

    private static final String CLUSTER = "/v1/cluster";
    private static final String STATUS = "/v1/cluster/status";
    private static final String VERSION = "/v1/version";
    private static final String INFO = "/actuator/info";
    private static final String SUPPORTED =
            "this release supports " + Commands.FLOOR + " to " + Commands.NEWEST_VERSION;
    /** Tolerated clock skew. */
    private static final Duration CLOCKS_DIFFER = Duration.ofMinutes(-5);

    private final ClusterClient nodes;
    private final Limits limits;
    private final Supplier<Map<String, KvProperties.Issuer>> issuers;
    private final Clock clock;
    private final List<Check> checks = new ArrayList<>();

    /**
     * @param pods the StatefulSet's name, or empty if the nodes are not pods
     * @param snapshot the latest snapshot, or null if none was given
     */
    record Limits(int replicas, String pods, long maxLag, @Nullable Path snapshot, Duration maxSnapshotAge) {
        /** The number of a member's pod, or -1 if it has none. */
        int ordinal(String id) {
            Matcher matcher = Pattern.compile(Pattern.quote(pods) + "-(\\d{1,9})").matcher(id);
            return !pods.isEmpty() && matcher.matches() ? Integer.parseInt(matcher.group(1)) : -1;
        }
    }

    enum Verdict {
        OK,
        WARNING,
        FAILED
    }

    enum Subject {
        /** The number of replicas or the version to roll out. */
        PLAN,
        /** The nodes can take the release only if they all restart together. */
        ONE_BY_ONE,
        HEALTH,
        DISK_SPACE
    }

    record Check(Verdict verdict, String name, String detail, Subject subject) {
        boolean failed() {
            return verdict == Verdict.FAILED;
        }
    }

    /** @param issuers those in the nodes' new settings, by name; empty if the settings are unknown */
    Preflight(ClusterClient nodes, Limits limits, Supplier<Map<String, KvProperties.Issuer>> issuers, Clock clock) {
        this.issuers = issuers;
        this.nodes = nodes;
        this.limits = limits;
        this.clock = clock;
    }

    /** @throws ToolException if the node does not return the members */
    JsonNode members(URI url) throws InterruptedException {
        return ofLeader(asked(url));
    }

    List<Check> check(JsonNode cluster) throws InterruptedException {
        leader(cluster);
        tolerance(cluster);
        replicas(cluster);
        Optional<Check> belowFloor = belowFloor(cluster);
        belowFloor.ifPresentOrElse(checks::add, () -> protocol(cluster));
        String leader = cluster.path("leader").path("url").asString("");
        if (!leader.isEmpty()) {
            checks.addAll(OwnerlessIdentities.check(nodes.at(leader), cluster, issuers, clock.instant()));
        }
        for (JsonNode member : cluster.path("members")) {
            if (isRetiring(member)) {
                String id = member.path("id").asString();
                add(Verdict.WARNING, id, "is demoted and will have no pod. When the pod is deleted, run: kvctl member remove " + id);
            } else if (belowFloor.isEmpty()) {
                member(member, cluster.path("clusterId").asString(""));
            }
        }
        snapshot(cluster);
        List<Check> result = List.copyOf(checks);
        checks.clear();
        return result;
    }

    /**
     * Reads one of a node's reports. Health reports DOWN with the status 503.
     *
     * @throws IOException if no JSON arrives; the message is part of a sentence
     */
    JsonNode report(String url, String path) throws IOException, InterruptedException {
        ClusterClient node = nodes.at(url);
        int status;
        try {
            Response<byte[]> response = node.exchange(Message.get(path));
            status = response.status();
            if (status == 200 || status == 503) {
                return JsonMapper.shared().readTree(response.body());
            }
        } catch (JacksonException e) {
            throw new IOException(node.url() + path + " did not answer with JSON", e);
        } catch (CanvassException | IllegalArgumentException | ToolException e) {
            Throwable reason = Objects.requireNonNullElse(e.getCause(), e);
            throw new IOException(node.url() + path + " does not answer: "
                    + (reason instanceof ConnectException ? "connection refused or host unreachable" : reason.getMessage()), reason);
        }
        throw new IOException(node.url() + path + " answered with status " + status);
    }

    /** @throws IOException if the node does not return the members; the message is part of a sentence */
    JsonNode cluster(String url) throws IOException, InterruptedException {
        JsonNode cluster = report(url, CLUSTER);
        if (!cluster.path("members").isArray() || cluster.path("members").isEmpty()) {
            String detail = cluster.path("detail").asString("");
            throw new IOException(url + " did not return the member list" + (detail.isEmpty() ? "" : ": " + detail));
        }
        return cluster;
    }

    private JsonNode asked(URI url) throws InterruptedException {
        try {
            return cluster(url.toString());
        } catch (IOException e) {
            throw new ToolException(ExitStatus.UNAVAILABLE, "Nothing was checked: " + e.getMessage() + ". Try another node.");
        }
    }

    /** Only the leader knows each member's lag. If it does not respond, the remaining checks still run. */
    JsonNode ofLeader(JsonNode cluster) throws InterruptedException {
        String url = cluster.path("leader").path("url").asString("");
        if (cluster.path("source").path("leads").asBoolean(false) || url.isEmpty()) {
            return cluster;
        }
        try {
            return cluster(url);
        } catch (IOException e) {
            add(Verdict.FAILED, "leader", String.valueOf(e.getMessage()));
            return cluster;
        }
    }

    private void leader(JsonNode cluster) {
        String leader = cluster.path("leader").path("id").asString("");
        if (leader.isEmpty()) {
            add(Verdict.FAILED, "leader", "none is known");
        } else if (!cluster.path("configuration").path("committed").asBoolean(true)) {
            add(Verdict.FAILED, "leader", leader + "; a membership change is in progress");
        } else {
            add(Verdict.OK, "leader", leader + " in epoch " + cluster.path("epoch").asLong());
        }
    }

    /** A fault is only a warning, because each voter's own checks decide, and the rollout may be the repair. */
    private void tolerance(JsonNode cluster) {
        List<String> faults = cluster.path("members").findValuesAsString("fault");
        if (!faults.isEmpty() && cluster.path("failureTolerance").asInt(0) < 1) {
            add(Verdict.WARNING, "tolerance", "writes fail while a healthy voter restarts: " + String.join(" ", faults));
        }
        JsonNode quorum = cluster.path("quorum");
        int spareVoters = quorum.path("voters").asInt(0) - faults.size() - quorum.path("needed").asInt(0);
        if (spareVoters > 0 && cluster.path("failureTolerance").asInt(1) < 1) {
            add(Verdict.FAILED, "links", "a restart can stop the cluster, because a link between voters is broken."
                    + " kvctl alarms names it once it has lasted");
        }
    }

    private void replicas(JsonNode cluster) {
        List<JsonNode> staying = cluster.path("members").valueStream().filter(member -> !isRetiring(member)).toList();
        int members = staying.size();
        List<String> leaving = stepsBeforeScaling(staying);
        String counts = limits.replicas() + " planned for " + members + " members";
        if (!leaving.isEmpty()) {
            refusePlan("replicas", counts + "; a pod that would be deleted is still a member. First run: "
                    + String.join(", then ", leaving));
        } else if (limits.replicas() < members) {
            refusePlan("replicas", counts + "; remove members first (kvctl member remove), then scale down");
        } else {
            add(Verdict.OK, "replicas", counts);
        }
    }

    /** A demoted member does not count towards the majority, and the leader does not promote it again. */
    private boolean isRetiring(JsonNode member) {
        return limits.ordinal(member.path("id").asString("")) >= limits.replicas()
                && !member.path("voter").asBoolean(true)
                && member.path("promote").asString("").equals("manual");
    }

    /**
     * Returns a command for each member whose pod scaling would delete, highest ordinal first. A StatefulSet ignores
     * membership: with three replicas and the members kv-2, kv-3 and kv-4, only kv-2 would remain.
     */
    private List<String> stepsBeforeScaling(List<JsonNode> members) {
        SortedMap<Integer, String> leaving = new TreeMap<>(Comparator.reverseOrder());
        for (JsonNode member : members) {
            String id = member.path("id").asString("");
            if (limits.ordinal(id) >= limits.replicas()) {
                leaving.put(limits.ordinal(id), "kvctl member " + (member.path("voter").asBoolean(true) ? "demote " : "remove ") + id);
            }
        }
        return List.copyOf(leaving.values());
    }

    /**
     * Finds members below the oldest supported protocol version. A node of this release refuses them, so the first node
     * that restarts could not rejoin.
     */
    private Optional<Check> belowFloor(JsonNode cluster) throws InterruptedException {
        String source = cluster.path("source").path("id").asString("");
        List<String> below = new ArrayList<>();
        for (JsonNode member : cluster.path("members")) {
            String id = member.path("id").asString("");
            if (id.equals(source) && protocolOf(member) > Commands.FLOOR) {
                // The cluster already enforces the oldest supported version. The member list still has the old version
                // of an absent member.
                return Optional.empty();
            }
            announced(member, id.equals(source)).filter(version -> version < Commands.FLOOR)
                    .ifPresent(version -> below.add(id + " uses version " + version));
        }
        if (below.isEmpty()) {
            return Optional.empty();
        }
        String step = limits.pods().isEmpty()
                ? "remove kv.raft.protocol-version, and restart that node on its old release"
                : "upgrade with --set config.kv.raft.protocol-version=null, and keep the old chart and image";
        return Optional.of(new Check(Verdict.FAILED, "protocol", String.join(", ", below) + ", but " + SUPPORTED
                + ". First " + step + ". If the node has no such setting, its build is too old to upgrade node"
                + " by node (docs/runbooks/upgrade.md)", Subject.ONE_BY_ONE));
    }

    /**
     * A member's protocol version. The member list omits version 0, and has only a recorded version for the node that
     * answered, so those members are asked directly.
     */
    private Optional<Integer> announced(JsonNode member, boolean isSource) throws InterruptedException {
        Optional<Integer> listed = Optional.of(protocolOf(member)).filter(version -> version > 0);
        if (!isSource && (listed.isPresent() || !member.path("connected").asBoolean(false))) {
            return listed;
        }
        try {
            JsonNode own = report(member.path("url").asString(""), INFO).path("protocol").path("max");
            return own.isInt() ? Optional.of(own.asInt()) : listed;
        } catch (IOException _) {
            // Settings or a proxy can hide the actuator.
            return listed;
        }
    }

    /**
     * The release to roll out is this program's own. The cluster agrees on the lowest version of its members, also of
     * those that are down, and then refuses a node below it.
     */
    private void protocol(JsonNode cluster) {
        JsonNode oldest = cluster.path("members").valueStream()
                .filter(member -> protocolOf(member) > 0)
                .min(Comparator.comparingInt(Preflight::protocolOf))
                .orElse(null);
        if (oldest == null) {
            add(Verdict.WARNING, "protocol", "not checked, because no member has reported its version");
            return;
        }
        int version = Math.max(Commands.FLOOR, protocolOf(oldest));
        if (version > Commands.NEWEST_VERSION) {
            refusePlan("protocol", "the cluster uses version " + version + ", but " + SUPPORTED
                    + ". The cluster's upgrade is final, so roll out a newer release, and check with its kvctl");
        } else {
            add(Verdict.OK, "protocol", "the cluster uses version " + version + "; " + SUPPORTED);
            rollback(version);
        }
    }

    private void rollback(int version) {
        if (version == Commands.NEWEST_VERSION) {
            add(Verdict.OK, "rollback", "stays possible, because this release adds no protocol version");
            return;
        }
        String setting = "kv.raft.protocol-version=" + version;
        add(Verdict.WARNING, "rollback", "the upgrade becomes final, and cannot be rolled back, seconds after the last"
                + " member leaves protocol " + version + ". To keep a rollback possible, " + (limits.pods().isEmpty()
                        ? "set " + setting + " on one node before you upgrade it"
                        : "upgrade with --set config." + setting)
                + ". Removing that setting makes the upgrade final");
    }

    /** Whether every member has reported this version, or a newer one. */
    static boolean hasOnly(JsonNode cluster, int version) {
        return cluster.path("members").valueStream().allMatch(member -> protocolOf(member) >= version);
    }

    /** 0 if the member has not reported its version. */
    private static int protocolOf(JsonNode member) {
        return member.path("peerProtocol").path("max").asInt(0);
    }

    private void member(JsonNode member, String clusterId) throws InterruptedException {
        String name = member.path("id").asString();
        String url = member.path("url").asString("");
        if (url.isEmpty()) {
            add(Verdict.FAILED, name, "its URL is unknown, so it cannot be checked");
            return;
        }
        try {
            JsonNode status = report(url, STATUS);
            if (!status.path("clusterId").asString("").equals(clusterId)) {
                String detail = status.path("detail").asString("");
                throw new IOException(url + STATUS + " does not describe this cluster"
                        + (detail.isEmpty() ? "" : ": " + detail));
            }
            // With a wrong URL, another node would be checked twice and this member not at all.
            String node = status.path("node").asString("no node");
            if (!node.equals(name)) {
                add(Verdict.FAILED, name, "its URL " + url + " leads to " + node + ", not " + name);
                return;
            }
            lag(name, member);
            service(name, status);
            alarms(name, status);
            add(Verdict.OK, name, "runs " + report(url, VERSION).path("version").asString("an unknown version"));
        } catch (IOException e) {
            add(Verdict.FAILED, name, "missing: " + e.getMessage());
        }
    }

    /** The cluster cannot rely on a node that is starting, stopping, catching up or has lost its directory. */
    private void service(String name, JsonNode status) {
        String problem = status.path("members").valueStream()
                .filter(member -> member.path("id").asString("").equals(name))
                .map(self -> self.path("notReady").asString(self.path("noLeader").asString("")))
                .findFirst()
                .orElse("it is not a member");
        if (!problem.isEmpty()) {
            add(Verdict.FAILED, name, "not in service: " + problem);
        }
    }

    private void lag(String name, JsonNode member) {
        boolean voter = member.path("voter").asBoolean(true);
        JsonNode lag = member.path("lag");
        boolean leads = member.path("role").asString("").equals("LEADER");
        if (!leads && !member.path("connected").asBoolean(false)) {
            add(Verdict.FAILED, name, "not connected to the leader");
        } else if (leads || (lag.isNumber() && lag.asLong() <= limits.maxLag())) {
            add(Verdict.OK, name, leads ? "leads" : (voter ? "voter, " : "observer, ") + lag.asLong() + " entries"
                    + " behind");
        } else {
            Verdict verdict = voter ? Verdict.FAILED : Verdict.WARNING;
            add(verdict, name, lag.isNumber()
                    ? lag.asLong() + " entries behind; the limit is " + limits.maxLag()
                    : "its lag is unknown");
        }
    }

    private void alarms(String name, JsonNode status) {
        List<String> sentences = new ArrayList<>(status.path("alarms").valueStream()
                .filter(alarm -> alarm.path("node").asString("").equals(name))
                .map(alarm -> alarm.path("code").asString("") + ": " + alarm.path("detail").asString(""))
                .toList());
        if (!sentences.isEmpty()) {
            String detail = (sentences.size() == 1 ? "alarm: " : "alarms: ") + String.join(" ", sentences);
            // A rollout may be the fix: it can raise the limit on values for a migration, or correct the settings of
            // backups.
            sentences.removeIf(alarm -> alarm.startsWith("MIGRATING") || alarm.startsWith("BACKUP_FAILED")
                    || alarm.startsWith("STARTED_EMPTY"));
            // The node can still rejoin, and the rollout may bring its new certificate.
            sentences.removeIf(alarm -> alarm.startsWith("CERTIFICATE_EXPIRING"));
            // The check of the failure tolerance decides whether the rollout needs that link.
            sentences.removeIf(alarm -> alarm.startsWith("LINK_BROKEN"));
            // A slow leader still serves, and the rollout may bring the cure.
            sentences.removeIf(alarm -> alarm.startsWith("LEADER_SLOW"));
            boolean onlySpace = sentences.stream().allMatch(alarm -> alarm.startsWith("DISK_LOW"));
            checks.add(new Check(sentences.isEmpty() ? Verdict.WARNING : Verdict.FAILED, name, detail, onlySpace ? Subject.DISK_SPACE : Subject.HEALTH));
        }
    }

    private void snapshot(JsonNode cluster) throws InterruptedException {
        Path file = limits.snapshot();
        // A Path turns s3:// into s3:/.
        if (file == null || file.toString().startsWith("s3:/") || Files.isDirectory(file)) {
            scheduledBackup(cluster.path("leader").path("url").asString(nodes.url()));
            return;
        }
        String clusterId = cluster.path("clusterId").asString();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            in.mark(Age.START_BYTES);
            if (Age.isEncrypted(in.readNBytes(Age.START_BYTES))) {
                encryptedBackup(file, clusterId);
                return;
            }
            in.reset();
            SnapshotHeader header = SnapshotHeader.read(in);
            long bytes = Files.size(file);
            if (bytes == header.totalBytes()) {
                age(header, clusterId);
            } else {
                add(Verdict.WARNING, "snapshot", "the file is invalid: it is " + bytes + " bytes long, but its header declares "
                        + header.totalBytes());
            }
        } catch (InvalidSnapshotException e) {
            add(Verdict.WARNING, "snapshot", "the file is invalid: " + e.what());
        } catch (NoSuchFileException e) {
            add(Verdict.WARNING, "snapshot", "there is no file " + file);
        } catch (IOException e) {
            add(Verdict.WARNING, "snapshot", file + " cannot be read: " + e.getMessage());
        }
    }

    private void scheduledBackup(String url) throws InterruptedException {
        String advice = "pass the latest snapshot with --snapshot";
        try {
            JsonNode backup = report(url, STATUS).path("backup");
            JsonNode last = backup.path("last");
            String destination = backup.path("destination").asString("");
            if (last.isObject()) {
                age(Instant.parse(last.path("time").asString("")),
                        "the scheduled backup " + last.path("name").asString("") + " in " + destination);
            } else {
                add(Verdict.WARNING, "snapshot", destination.isEmpty()
                        ? "not checked; " + advice
                        : "the nodes report no good backup in " + destination + "; run kvctl snapshot now");
            }
        } catch (IOException | DateTimeParseException _) {
            add(Verdict.WARNING, "snapshot", "not checked; " + advice);
        }
    }

    private void encryptedBackup(Path file, String clusterId) {
        StoredBackup backup = StoredBackup.parse(String.valueOf(file.getFileName()), 0).orElse(null);
        UUID cluster = uuid(clusterId);
        if (backup == null) {
            add(Verdict.WARNING, "snapshot", "the file is encrypted and its name has no date, so its age is unknown");
        } else if (cluster == null || !backup.isOf(cluster)) {
            add(Verdict.WARNING, "snapshot", "it belongs to a different cluster, " + backup.cluster());
        } else {
            age(backup.time(), "only the name was read; run kvctl snapshot verify for a full check");
        }
    }

    private void age(SnapshotHeader header, String clusterId) {
        if (header.clusterId().equals(uuid(clusterId))) {
            age(header.createdAt(), "only the header was read; run kvctl snapshot verify for a full check");
        } else {
            add(Verdict.WARNING, "snapshot", "it belongs to a different cluster, " + header.clusterId());
        }
    }

    private void age(Instant made, String basis) {
        Duration age = Duration.between(made, clock.instant());
        if (age.compareTo(limits.maxSnapshotAge()) > 0) {
            add(Verdict.WARNING, "snapshot", age.toHours() + " hours old; the limit is "
                    + limits.maxSnapshotAge().toHours() + " hours");
        } else if (age.compareTo(CLOCKS_DIFFER) < 0) {
            add(Verdict.WARNING, "snapshot", "made " + made + ", which is in the future, so its age is unknown");
        } else {
            add(Verdict.OK, "snapshot", "made " + made + " (" + basis + ")");
        }
    }

    private static @Nullable UUID uuid(String text) {
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private void add(Verdict verdict, String name, String detail) {
        checks.add(new Check(verdict, name, detail, Subject.HEALTH));
    }

    private void refusePlan(String name, String detail) {
        checks.add(new Check(Verdict.FAILED, name, detail, Subject.PLAN));
    }
}
