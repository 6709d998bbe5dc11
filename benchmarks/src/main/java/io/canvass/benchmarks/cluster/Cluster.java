package io.canvass.benchmarks.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.benchmarks.load.LoadOptions;
import io.canvass.benchmarks.load.LoadRun;
import io.canvass.benchmarks.load.Report;
import io.canvass.benchmarks.load.ServerUsage;

/** Voters on the loopback interface, numbered from 1. */
public abstract class Cluster {
    final Spec spec;
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private int keys;
    private int loadSeconds;

    Cluster(Spec spec) {
        this.spec = spec;
    }

    /** Starts a stopped node, and returns the time from its launch until it was ready. */
    public abstract Duration restart(int node) throws IOException, InterruptedException;

    abstract void launch() throws IOException, InterruptedException;

    abstract Optional<ProcessHandle> findProcess(int node) throws IOException;

    abstract Path directory(int node);

    abstract boolean leads(int node) throws IOException, InterruptedException;

    abstract void askForTransfer(int leader, int successor) throws IOException, InterruptedException;

    abstract NodeState state(int node) throws IOException, InterruptedException;

    /** Returns the {@code load} command options that select this cluster's protocol and credentials. */
    abstract List<String> clientArguments();

    abstract int importBatchSize();

    abstract void importBatch(int node, Map<String, String> values) throws IOException, InterruptedException;

    public String name() {
        return spec.name();
    }

    public List<Integer> nodes() {
        return IntStream.rangeClosed(1, spec.voters()).boxed().toList();
    }

    public void start() throws IOException, InterruptedException {
        Processes.requireFreePorts(spec.httpPort(), spec.voters());
        Processes.requireFreePorts(spec.peerPort(), spec.voters());
        Files.createDirectories(spec.directory());
        launch();
    }

    /** Kills the nodes and deletes their data. Their logs are kept. */
    public void destroy() throws IOException, InterruptedException {
        for (int node : nodes()) {
            Optional<ProcessHandle> process = findProcess(node);
            if (process.isPresent()) {
                process.get().destroyForcibly();
                Processes.awaitExit(process.get());
            }
            Processes.deleteData(directory(node));
        }
        http.shutdownNow();
    }

    public URI url(int node) {
        return URI.create("http://127.0.0.1:" + (spec.httpPort() + node - 1));
    }

    /** The address of etcd's gRPC API. etcd serves it on its HTTP port. */
    URI grpcUrl(int node) {
        return url(node);
    }

    public ProcessHandle process(int node) throws IOException {
        return findProcess(node).orElseThrow(() -> new IOException("A node is not running. See " + directory(node).resolve("log")));
    }

    public List<Long> pids() throws IOException {
        List<Long> pids = new ArrayList<>();
        for (int node : nodes()) {
            pids.add(process(node).pid());
        }
        return pids;
    }

    public ServerUsage usage(int node) throws IOException {
        ServerUsage usage = ServerUsage.of(List.of(process(node).pid()));
        if (usage.residentBytes() <= 0) {
            throw new IOException("Cannot read the resource usage of " + name() + " from /proc");
        }
        return usage;
    }

    public int leader() throws IOException, InterruptedException {
        AtomicInteger leader = new AtomicInteger();
        Processes.await("a leader in " + name(), () -> {
            for (int node : nodes()) {
                if (leads(node)) {
                    leader.set(node);
                    return true;
                }
            }
            return false;
        });
        return leader.get();
    }

    /** Makes the node the leader. */
    public void transferTo(int node) throws IOException, InterruptedException {
        Processes.await("leadership of " + url(node), () -> {
            int leader = leader();
            if (leader != node) {
                askForTransfer(leader, node);
            }
            return leads(node);
        });
    }

    /** Waits until all nodes are connected, have a leader in the same epoch, and have applied the same entries. Needs an idle cluster. */
    public NodeState awaitAgreement() throws IOException, InterruptedException {
        Set<NodeState> states = new HashSet<>();
        Processes.await("the nodes of " + name() + " to agree", () -> {
            states.clear();
            for (int node : nodes()) {
                states.add(state(node));
            }
            return states.size() == 1 && states.iterator().next().healthy();
        });
        return states.iterator().next();
    }

    /** Imports keys until the cluster has {@code total} keys. The values differ, so that compression cannot shrink them much. */
    public void fill(int total) throws IOException, InterruptedException {
        int leader = leader();
        SplittableRandom random = new SplittableRandom(keys);
        byte[] bytes = new byte[spec.payload()];
        while (keys < total) {
            Map<String, String> values = new LinkedHashMap<>();
            for (int key = keys; key < Math.min(total, keys + importBatchSize()); key++) {
                random.nextBytes(bytes);
                String digits = Integer.toString(1_000_000_000 + key).substring(1);
                values.put("bench/" + digits, Base64.getEncoder().encodeToString(bytes).substring(0, bytes.length));
            }
            importBatch(leader, values);
            keys += values.size();
        }
    }

    /** Returns the load generator's options for this cluster, combined with the given space-separated options. */
    public LoadOptions loadOptions(String more) throws IOException, InterruptedException {
        return LoadOptions.parse(loadArguments(more));
    }

    /** Like {@link #loadOptions}, as a command line. */
    public List<String> loadArguments(String more) throws IOException, InterruptedException {
        List<String> args = new ArrayList<>(clientArguments());
        args.addAll(List.of("--pids", pids().stream().map(String::valueOf).collect(Collectors.joining(","))));
        args.addAll(List.of("--payload", Integer.toString(spec.payload()), "--keys", Integer.toString(keys), "--target"));
        for (int node : spec.spread() ? nodes() : List.of(leader())) {
            args.add((more.contains("--kind grpc") ? grpcUrl(node) : url(node)).toString());
        }
        args.addAll(List.of(more.split(" ", -1)));
        return args;
    }

    /** Runs the load generator, and appends its report to {@code runs.jsonl} in the cluster's directory. */
    public Report load(String options, int warmup, int seconds) throws IOException, InterruptedException {
        Report report = new LoadRun(loadOptions(options + " --warmup " + warmup + " --seconds " + seconds)).run();
        Files.writeString(spec.directory().resolve("runs.jsonl"), report.json() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        loadSeconds += warmup + seconds;
        return report;
    }

    /** Sends writes for the first half of the time and reads for the second half. Fails if no write or no read succeeds. */
    public void mixedLoad(int seconds) throws IOException, InterruptedException {
        for (String op : List.of("put", "get")) {
            int half = op.equals("put") ? seconds - seconds / 2 : seconds / 2;
            if (half > 0 && !load("--connections 64 --op " + op, 0, half).succeeded()) {
                throw new IOException("No " + op + " succeeded. See the logs in " + spec.directory());
            }
        }
    }

    /** The total time under load since the start. */
    public int loadSeconds() {
        return loadSeconds;
    }

    HttpRequest.Builder request(int node, String method, String path, String body) {
        return HttpRequest.newBuilder(url(node).resolve(path))
                .timeout(Duration.ofSeconds(60))
                .header("Content-Type", "application/json")
                .method(method, body.isEmpty() ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofString(body));
    }

    String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(response.uri() + " returned " + response.statusCode() + ": " + response.body());
        }
        return response.body();
    }

    /** Returns the value of the first string or number field with this name in the JSON text. */
    static String field(String json, String name) throws IOException {
        Matcher matcher = Pattern.compile("\"" + name + "\":\"?([^\",}]*)").matcher(json);
        if (!matcher.find()) {
            throw new IOException("The response has no field '" + name + "': " + json);
        }
        return matcher.group(1);
    }

    /** @param healthy whether the node has a leader and reports no broken connection */
    public record NodeState(boolean healthy, long epoch, long appliedIndex) {}

    /**
     * @param etcdPort the first port of Canvass's etcd API, or 0 to leave it off
     * @param spread whether load goes to all nodes instead of the leader
     */
    public record Spec(
            String name, Path directory, int voters, int httpPort, int peerPort, int etcdPort, int electionMillis, int payload, boolean spread) {
        int heartbeatMillis() {
            return electionMillis / 10;
        }
    }
}
