package io.canvass.kv.aot;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;

/** The requests that train a node. */
final class TrainingLoad {
    private static final int CONNECTIONS = 32;
    private static final int STARTING_INSTANCES = 4;
    private static final int KEYS = 5000;
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration LOAD_BEFORE_CRASH = Duration.ofMillis(300);
    private static final Pattern TOKEN = Pattern.compile("\"token\":\"([^\"]+)\"");
    private static final String VALUE = "v".repeat(256);

    private final List<String> urls;
    private final SSLSocketFactory sockets;
    private final String adminToken;

    TrainingLoad(List<String> urls, SslBundle trust, String adminToken) {
        this.urls = urls;
        this.sockets = trust.createSslContext().getSocketFactory();
        this.adminToken = adminToken;
        System.setProperty("http.maxConnections", Integer.toString(CONNECTIONS));
    }

    /** Makes the recording node load the classes that most deployments need. */
    void touchCommonRoutes() throws IOException {
        String node = urls.getFirst();
        int status = send("PUT", node + "/v1/kv/train/first", VALUE).status();
        if (status != HttpURLConnection.HTTP_CREATED) {
            throw new IOException("The first write failed with status " + status + ". Check the free disk space.");
        }
        send("PUT", node + "/v1/kv/train/leased?ttl=1m", VALUE);
        for (String path : List.of("/v1/kv/train/first", "/v1/kv/train/absent", "/v1/kv?prefix=train/", "/v1/cluster", "/readyz", "/livez",
                "/actuator/health/cluster/raft", "/actuator/prometheus")) {
            send("GET", node + path, "");
        }
        send("DELETE", node + "/v1/kv/train/first", "");
    }

    /**
     * Makes the node load the classes of the etcd port. The JSON gateway reaches the gRPC handlers, and the peer port
     * loads gRPC's transport.
     */
    void touchEtcdCalls(int port) throws IOException {
        String put = "{\"key\":\"dHJhaW4=\",\"value\":\"dg==\"}";
        String base = "https://127.0.0.1:" + port + "/v3/";
        send("POST", base + "kv/put", put);
        send("POST", base + "kv/txn", "{\"success\":[{\"request_put\":" + put + "}]}");
        send("POST", base + "kv/range", "{\"key\":\"dHJhaW4=\"}");
        send("POST", base + "maintenance/status", "{}");
    }

    /** Creates a token that may read, write and lock the training keys. */
    String createToken() throws IOException {
        String auth = urls.getFirst() + "/v1/auth/";
        send("PUT", auth + "roles/train", """
                {"rights":[{"right":"read","prefix":"train/"},{"right":"write","prefix":"train/"},
                    {"right":"lock","prefix":"train/"}]}""");
        String created = send("POST", auth + "tokens", """
                {"name":"train","roles":["train"]}""").body();
        Matcher token = TOKEN.matcher(created);
        if (!token.find()) {
            throw new IOException("Could not create a token for the training: " + created);
        }
        return token.group(1);
    }

    /**
     * Moves the leadership to one of the first two nodes, and sends most of the requests to that node. The other one forwards the
     * rest. Some writes have the admin token or an idempotency key. The JVM would otherwise compile the write path without these
     * cases, and compile it again when they occur. Some requests go to the etcd ports.
     */
    void run(Duration time, int leader, String token, EtcdLoad etcd, FleetLoad fleet)
            throws IOException, InterruptedException {
        makeLeader(leader);
        long deadline = System.nanoTime() + time.toNanos();
        Map<String, String> user = Map.of("Authorization", "Bearer " + token);
        Callable<Boolean> client = () -> {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            while (deadline - System.nanoTime() > 0) {
                String key = "train/" + random.nextInt(KEYS);
                int node = random.nextInt(4) == 0 ? 1 - leader : leader;
                if (random.nextInt(4) == 0) {
                    etcd.readAndWrite(random.nextBoolean() ? 0 : node, key, VALUE);
                    continue;
                }
                String url = urls.get(node) + "/v1/kv/" + key;
                switch (random.nextInt(16)) {
                    case 0 -> send("PUT", url, VALUE);
                    case 1 -> send("PUT", url, VALUE, Map.of("Idempotency-Key", "\"" + UUID.randomUUID() + "\""));
                    default -> send("PUT", url, VALUE, user);
                }
                send("GET", url, "", user);
            }
            return true;
        };
        List<Callable<Boolean>> tasks = new ArrayList<>(Collections.nCopies(CONNECTIONS, client));
        tasks.addAll(Collections.nCopies(STARTING_INSTANCES, () -> {
            while (deadline - System.nanoTime() > 0) {
                fleet.startAndStopAnInstance();
                etcd.startAndStopAnInstance();
            }
            return true;
        }));
        runAll(tasks);
    }

    /**
     * Under load, lets the recording node hand over, take over and vote, and then kills the leader. The recording node comes
     * next in the order of voters, so it normally wins the election. Requests in flight fail in their own ways. If the cache
     * lacked those classes, loading them would discard compiled code in the middle of a real failover.
     */
    void failOver(TrainingCluster cluster, EtcdLoad etcd) throws IOException, InterruptedException {
        int last = urls.size() - 1;
        String key = "train/failover";
        AtomicBoolean recovered = new AtomicBoolean();
        List<Callable<Boolean>> tasks = new ArrayList<>();
        for (int i = 0; i < CONNECTIONS; i++) {
            int kind = i % 4;
            int node = i / 4 % last;
            String url = urls.get(node) + "/v1/kv/" + key;
            tasks.add(() -> {
                while (!recovered.get()) {
                    switch (kind) {
                        case 0 -> send("GET", url, "");
                        case 1 -> send("PUT", url, VALUE, Map.of("Idempotency-Key", "\"" + UUID.randomUUID() + "\""));
                        case 2 -> etcd.readAndWrite(node, key, VALUE);
                        default -> send("PUT", url, VALUE);
                    }
                }
                return true;
            });
        }
        tasks.add(() -> {
            try {
                makeLeader(last - 1);
                makeLeader(0);
                makeLeader(last - 1);
                makeLeader(last);
                Thread.sleep(LOAD_BEFORE_CRASH);
                cluster.kill(last);
                String url = urls.getFirst() + "/v1/kv/" + key;
                // A read waits for the next leader.
                send("GET", url, "");
                send("PUT", url, VALUE);
            } finally {
                recovered.set(true);
            }
            return true;
        });
        runAll(tasks);
    }

    private static <T> void runAll(List<Callable<T>> tasks) throws IOException, InterruptedException {
        try (ExecutorService clients = Executors.newFixedThreadPool(tasks.size())) {
            for (Future<T> done : clients.invokeAll(tasks)) {
                if (done.state() == Future.State.FAILED) {
                    throw new IOException(done.exceptionNow());
                }
            }
        }
    }

    /** A transfer is refused until its target has caught up with the leader. */
    private void makeLeader(int node) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + CATCH_UP_TIMEOUT.toNanos();
        String id = TrainingCluster.nodeId(node);
        while (!id.equals(send("GET", urls.getFirst() + "/v1/kv/train/absent", "").leader())) {
            if (deadline - System.nanoTime() < 0) {
                System.err.println("A leadership transfer failed. The cache may cover only one role.");
                return;
            }
            send("POST", urls.getFirst() + "/v1/cluster/leader", "{\"to\":\"" + id + "\"}");
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private record Response(int status, @Nullable String leader, String body) {}

    private Response send(String method, String url, String body) throws IOException {
        return send(method, url, body, Map.of());
    }

    private Response send(String method, String url, String body, Map<String, String> headers) throws IOException {
        HttpsURLConnection connection = (HttpsURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestMethod(method);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setSSLSocketFactory(sockets);
        connection.setRequestProperty("Authorization", "Bearer " + adminToken);
        headers.forEach(connection::setRequestProperty);
        if (!body.isEmpty()) {
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        }
        int status = connection.getResponseCode();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            String text = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return new Response(status, connection.getHeaderField("Kv-Leader"), text);
        }
    }
}
