package io.canvass.kv.aot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.canvass.client.CanvassClient;
import io.canvass.client.RegisteredKey;
import io.canvass.client.Watch;
import org.springframework.boot.ssl.SslBundle;

/**
 * Does what the instances of an application do. In a rolling restart, they all arrive at a node that has just started,
 * and must renew their leases there within seconds. Thread-safe.
 */
final class FleetLoad implements AutoCloseable {
    private static final Duration TTL = Duration.ofSeconds(5);
    /** Short, so that few instances send many heartbeats. */
    private static final Duration BUSY_TTL = Duration.ofSeconds(1);
    private static final int INSTANCES = 16;
    /** A cold node misses some of these TTLs, which would fill the terminal of an install with warnings. */
    private static final Logger KEY_WARNINGS = Logger.getLogger(RegisteredKey.class.getName());

    private final List<String> urls;
    private final SslBundle trust;
    private final String token;
    private final List<CanvassClient> instances = new ArrayList<>();

    /**
     * Watches, and renews registrations, locks and places in queues until it is closed.
     *
     * @param urls the recording node first. Some instances use the last node, until it fails
     */
    FleetLoad(List<String> urls, SslBundle trust, String token) {
        this.urls = urls;
        this.trust = trust;
        this.token = token;
        KEY_WARNINGS.setLevel(Level.SEVERE);
        for (int i = 0; i < INSTANCES; i++) {
            CanvassClient client = i < INSTANCES / 2 ? connect(urls.getFirst()) : connect(urls.getLast(), urls.getFirst());
            instances.add(client);
            Watch _ = client.watchWithInitial("train/holders/", (_, _) -> {});
            RegisteredKey _ = client.register("train/holders/" + i, "0", BUSY_TTL);
            if (i % 2 == 0) {
                CompletableFuture<?> _ =
                        client.async().acquire(client.election("train/leaders/" + i % 4).ttl(TTL), Duration.ofHours(1));
            }
        }
    }

    /** A new TLS context has no session to resume, so each connection needs a full handshake. */
    private CanvassClient connect(String... nodes) {
        return CanvassClient.builder().nodes(nodes).token(token).sslContext(trust.createSslContext())
                .timeout(Duration.ofMinutes(1)).build();
    }

    void startAndStopAnInstance() {
        try (CanvassClient client = connect(urls.getFirst());
                Watch _ = client.watchWithInitial("train/config/", (_, _) -> {});
                RegisteredKey key = client.register("train/instances/" + UUID.randomUUID(), "0", TTL)) {
            client.put("train/config/app", "1");
            boolean _ = key.update("1");
        }
    }

    /** Returns when each instance has reached a node, and has had the time to renew its lease there. */
    void awaitReconnects() throws InterruptedException {
        instances.forEach(client -> client.get("train/config/app"));
        Thread.sleep(BUSY_TTL);
    }

    @Override
    public void close() {
        instances.forEach(CanvassClient::close);
    }
}
