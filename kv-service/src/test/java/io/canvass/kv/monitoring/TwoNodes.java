package io.canvass.kv.monitoring;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

import io.canvass.kv.CanvassApplication;
import io.canvass.kv.etcd.call.EtcdPort;
import io.canvass.raft.transport.Ports;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A cluster of two complete nodes inside this JVM. */
public final class TwoNodes implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();

    public TwoNodes(Path directory, String... settings) throws IOException, InterruptedException {
        int first = Ports.next();
        int second = Ports.next();
        String voters = "kv-1@127.0.0.1:" + first + ",kv-2@127.0.0.1:" + second;
        List<Thread> starts = new ArrayList<>();
        for (String id : List.of("kv-1", "kv-2")) {
            String[] own = {
                "--kv.node.id=" + id, "--kv.cluster.voters=" + voters, "--kv.data-dir=" + directory.resolve(id),
                "--server.port=0", "--server.address=127.0.0.1", "--kv.raft.election-timeout=3s",
                "--kv.shutdown.lame-duck=0s"
            };
            CountDownLatch logging = new CountDownLatch(1);
            starts.add(Thread.ofPlatform().start(() -> start(Stream.concat(Stream.of(own), Stream.of(settings)), logging)));
            // Concurrent logging setup can install two appenders, which duplicates every log line in later tests.
            logging.await();
        }
        for (Thread start : starts) {
            start.join();
        }
        if (contexts.size() < 2) {
            close();
            throw new IllegalStateException("A node failed to start", failures.getFirst());
        }
        await().atMost(PATIENCE).untilAsserted(() -> {
            for (int node = 0; node < 2; node++) {
                assertThat(get(node, "/readyz").statusCode()).isEqualTo(200);
            }
        });
    }

    private void start(Stream<String> arguments, CountDownLatch logging) {
        try {
            SpringApplication application = new SpringApplication(CanvassApplication.class);
            // Spring looks for a main method on the stack, and this thread has none.
            application.setMainApplicationClass(CanvassApplication.class);
            application.addInitializers(_ -> logging.countDown());
            ConfigurableApplicationContext context = application.run(arguments.toArray(String[]::new));
            synchronized (contexts) {
                contexts.add(context);
            }
        } catch (RuntimeException e) {
            synchronized (contexts) {
                failures.add(e);
            }
        } finally {
            logging.countDown();
        }
    }

    public HttpResponse<String> get(int node, String path) throws IOException, InterruptedException {
        return send(node, HttpRequest.newBuilder(uri(node, path)).build());
    }

    public HttpResponse<String> put(int node, String path, String value, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri(node, path)).PUT(HttpRequest.BodyPublishers.ofString(value));
        return send(node, (headers.length == 0 ? request : request.headers(headers)).build());
    }

    public HttpResponse<String> callEtcd(int node, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + etcdPort(node) + path);
        return send(node, HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.noBody()).build());
    }

    HttpResponse<String> send(int node, HttpRequest request) throws IOException, InterruptedException {
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    public int etcdPort(int node) {
        return contexts.get(node).getBean(EtcdPort.class).port();
    }

    public URI uri(int node, String path) {
        return URI.create("http://127.0.0.1:"
                + contexts.get(node).getEnvironment().getRequiredProperty("local.server.port") + path);
    }

    /** Stops a node gracefully, which leaves the other without a majority. */
    public void stop(int node) {
        contexts.get(node).close();
    }

    @Override
    public void close() {
        contexts.forEach(ConfigurableApplicationContext::close);
        http.close();
    }
}
