package io.canvass.benchmarks.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Runs Canvass through a checkout's {@code bin/cluster}, with the JVM flags and AOT cache of that script. */
public final class CanvassCluster extends Cluster {
    private final Path checkout;
    private final boolean authentication;
    private final Map<String, String> environment;
    private final String adminToken = UUID.randomUUID().toString();
    /** The command line that the script gave to each node. */
    private final Map<Integer, List<String>> commands = new HashMap<>();

    public CanvassCluster(Spec spec, Path checkout, Map<String, String> environment, boolean authentication) {
        super(spec);
        this.checkout = checkout;
        this.authentication = authentication;
        this.environment = new HashMap<>(environment);
        this.environment.put("KV_RAFT_ELECTIONTIMEOUT", spec.electionMillis() + "ms");
        this.environment.put("KV_RAFT_HEARTBEATINTERVAL", spec.heartbeatMillis() + "ms");
        // The default of bin/cluster, which a restart does not use.
        this.environment.put("MALLOC_ARENA_MAX", System.getenv().getOrDefault("MALLOC_ARENA_MAX", "2"));
    }

    @Override
    void launch() throws IOException, InterruptedException {
        if (authentication) {
            environment.put("KV_SECURITY_AUTHENTICATION", "true");
            environment.put("KV_SECURITY_ADMINTOKENFILE", Files.writeString(spec.directory().resolve("admin-token"), adminToken).toString());
        }
        List<String> up = new ArrayList<>(List.of("up", "--nodes=" + spec.voters(), "--http-port=" + spec.httpPort(), "--peer-port=" + spec.peerPort()));
        if (spec.etcdPort() > 0) {
            up.add("--etcd-port=" + spec.etcdPort());
        }
        script(checkout, environment, up.toArray(String[]::new));
        for (int node : nodes()) {
            rememberCommand(node);
        }
        if (authentication) {
            createClientToken();
        }
    }

    /** The load uses a role limited to one prefix, as an application does, so that permission checks are measured too. */
    private void createClientToken() throws IOException, InterruptedException {
        int leader = leader();
        send(request(leader, "PUT", "/v1/auth/roles/bench",
                "{\"rights\":[{\"right\":\"read\",\"prefix\":\"bench/\"},{\"right\":\"write\",\"prefix\":\"bench/\"}]}"));
        String created = send(request(leader, "POST", "/v1/auth/tokens", "{\"name\":\"bench\",\"roles\":[\"bench\"]}"));
        Files.writeString(tokenFile(), field(created, "token"));
    }

    private Path tokenFile() {
        return spec.directory().resolve("client-token");
    }

    /** Repeats the node's command line without the script, whose checks would start another JVM each time. */
    @Override
    public Duration restart(int node) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder(new ArrayList<>(commands.getOrDefault(node, List.of()))).directory(directory(node).toFile());
        command.environment().putAll(environment);
        long start = System.nanoTime();
        ProcessHandle process = Processes.launch(command, directory(node).resolve("log"));
        Files.writeString(directory(node).resolve("pid"), process.pid() + "\n");
        Processes.await("readiness of " + directory(node), () -> !send(request(node, "GET", "/readyz", "")).isEmpty());
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /** Restarts a node with the given jar and the script of that jar's checkout. Later restarts keep the jar. */
    public void upgrade(int node, Path newer, Path jar) throws IOException, InterruptedException {
        Map<String, String> withJar = new HashMap<>(environment);
        withJar.put("CANVASS_JAR", jar.toString());
        script(newer, withJar, "kill", Integer.toString(node));
        script(newer, withJar, "start", Integer.toString(node));
        rememberCommand(node);
    }

    private void rememberCommand(int node) throws IOException {
        commands.put(node, Files.readString(Path.of("/proc/" + process(node).pid() + "/cmdline")).replace('\0', '\n').lines().toList());
    }

    private void script(Path from, Map<String, String> variables, String... args) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder(from.resolve("bin/cluster").toString(), "--dir=" + spec.directory());
        command.command().addAll(List.of(args));
        command.environment().putAll(variables);
        Processes.run(command);
    }

    @Override
    Optional<ProcessHandle> findProcess(int node) throws IOException {
        Path file = directory(node).resolve("pid");
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        // The PID of a node that exited may belong to another process by now.
        return ProcessHandle.of(Long.parseLong(Files.readString(file).strip()))
                .filter(process -> process.info().commandLine().orElse("").contains(directory(node).toString()));
    }

    @Override
    URI grpcUrl(int node) {
        return URI.create("http://127.0.0.1:" + (spec.etcdPort() + node - 1));
    }

    @Override
    Path directory(int node) {
        return spec.directory().resolve("kv-" + node);
    }

    @Override
    boolean leads(int node) throws IOException, InterruptedException {
        return field(send(request(node, "GET", "/actuator/health/cluster/raft", "")), "role").equals("LEADER");
    }

    @Override
    void askForTransfer(int leader, int successor) throws IOException, InterruptedException {
        send(request(leader, "POST", "/v1/cluster/leader", "{\"to\":\"kv-" + successor + "\"}"));
    }

    @Override
    NodeState state(int node) throws IOException, InterruptedException {
        String health = send(request(node, "GET", "/actuator/health/cluster/raft", ""));
        return new NodeState(
                health.contains("\"leader\":") && !health.contains("\"connected\":false"),
                Long.parseLong(field(health, "epoch")),
                Long.parseLong(field(health, "appliedIndex")));
    }

    @Override
    List<String> clientArguments() {
        return authentication ? List.of("--token-file", tokenFile().toString()) : List.of();
    }

    @Override
    int importBatchSize() {
        return Math.max(1, 8_000_000 / (spec.payload() + 64));
    }

    @Override
    void importBatch(int node, Map<String, String> values) throws IOException, InterruptedException {
        StringBuilder body = new StringBuilder();
        values.forEach((key, value) -> body.append("{\"key\":\"").append(key).append("\",\"value\":\"").append(value).append("\"}\n"));
        String response = send(request(node, "POST", "/v1/import", body.toString()).setHeader("Content-Type", "application/x-ndjson"));
        if (Integer.parseInt(field(response, "imported")) != values.size()) {
            throw new IOException("The import is incomplete: " + response);
        }
    }

    @Override
    HttpRequest.Builder request(int node, String method, String path, String body) {
        HttpRequest.Builder request = super.request(node, method, path, body);
        return authentication ? request.header("Authorization", "Bearer " + adminToken) : request;
    }
}
