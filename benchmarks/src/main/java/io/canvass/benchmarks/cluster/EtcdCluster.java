package io.canvass.benchmarks.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** Runs the {@code etcd} on the PATH. */
public final class EtcdCluster extends Cluster {
    private final Map<Integer, ProcessHandle> processes = Collections.synchronizedMap(new HashMap<>());

    public EtcdCluster(Spec spec) {
        super(spec);
    }

    @Override
    void launch() throws IOException, InterruptedException {
        for (int node : nodes()) {
            launchNode(node);
        }
        for (int node : nodes()) {
            awaitReady(node);
        }
    }

    @Override
    public Duration restart(int node) throws IOException, InterruptedException {
        long start = System.nanoTime();
        launchNode(node);
        awaitReady(node);
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private void launchNode(int node) throws IOException {
        Path directory = Files.createDirectories(directory(node));
        ProcessBuilder command = new ProcessBuilder(
                "etcd",
                "--name=etcd-" + node,
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + url(node),
                "--advertise-client-urls=" + url(node),
                "--listen-peer-urls=" + peerUrl(node),
                "--initial-advertise-peer-urls=" + peerUrl(node),
                "--initial-cluster=" + nodes().stream().map(n -> "etcd-" + n + "=" + peerUrl(n)).collect(Collectors.joining(",")),
                "--heartbeat-interval=" + spec.heartbeatMillis(),
                "--election-timeout=" + spec.electionMillis(),
                // Canvass keeps the same number of revisions. By default etcd keeps all, which would inflate its memory.
                "--auto-compaction-mode=revision",
                "--auto-compaction-retention=1000000",
                "--quota-backend-bytes=8000000000",
                "--logger=zap");
        processes.put(node, Processes.launch(command, directory.resolve("log")));
    }

    private void awaitReady(int node) throws IOException, InterruptedException {
        Processes.await("etcd in " + directory(node), () -> field(send(request(node, "GET", "/health", "")), "health").equals("true"));
    }

    private String peerUrl(int node) {
        return "http://127.0.0.1:" + (spec.peerPort() + node - 1);
    }

    @Override
    Optional<ProcessHandle> findProcess(int node) {
        return Optional.ofNullable(processes.get(node)).filter(ProcessHandle::isAlive);
    }

    @Override
    Path directory(int node) {
        return spec.directory().resolve("etcd-" + node);
    }

    @Override
    boolean leads(int node) throws IOException, InterruptedException {
        String status = send(request(node, "POST", "/v3/maintenance/status", "{}"));
        return field(status, "member_id").equals(field(status, "leader"));
    }

    @Override
    void askForTransfer(int leader, int successor) throws IOException, InterruptedException {
        String id = field(send(request(successor, "POST", "/v3/maintenance/status", "{}")), "member_id");
        send(request(leader, "POST", "/v3/maintenance/transfer-leadership", "{\"targetID\":\"" + id + "\"}"));
    }

    /** The gateway omits fields that are zero, so a node without a leader has no such field. */
    @Override
    NodeState state(int node) throws IOException, InterruptedException {
        String status = send(request(node, "POST", "/v3/maintenance/status", "{}"));
        return new NodeState(
                status.contains("\"leader\":"), Long.parseLong(field(status, "raftTerm")), Long.parseLong(field(status, "raftAppliedIndex")));
    }

    @Override
    List<String> clientArguments() {
        return List.of("--kind", "etcd");
    }

    /** etcd limits a transaction to 128 operations and 1.5 MiB. */
    @Override
    int importBatchSize() {
        return Math.clamp(1_000_000 / (spec.payload() + 64), 1, 128);
    }

    @Override
    void importBatch(int node, Map<String, String> values) throws IOException, InterruptedException {
        StringJoiner body = new StringJoiner(",", "{\"success\":[", "]}");
        values.forEach((key, value) -> body.add("{\"requestPut\":{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}}"));
        send(request(node, "POST", "/v3/kv/txn", body.toString()));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }
}
