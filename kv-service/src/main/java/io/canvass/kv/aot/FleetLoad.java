package io.canvass.kv.aot;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

import io.canvass.client.CanvassClient;
import io.canvass.client.HeldLock;
import io.canvass.client.Lease;
import io.canvass.client.RegisteredKey;
import io.canvass.client.Watch;
import org.springframework.boot.ssl.SslBundle;

/**
 * Does what the instances of an application do. In a rolling restart, they all arrive at a node that has just started,
 * and must renew their leases there within seconds. Thread-safe.
 */
final class FleetLoad implements AutoCloseable {
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final int LEASES = 200;
    private static final int LEASES_PER_LOCK = 5;

    private final String url;
    private final SslBundle trust;
    private final String token;
    private final CanvassClient holder;

    /** Renews leases and locks until it is closed. */
    FleetLoad(String url, SslBundle trust, String token) {
        this.url = url;
        this.trust = trust;
        this.token = token;
        this.holder = connect();
        for (int i = 0; i < LEASES; i++) {
            Lease _ = holder.lease(TTL);
            if (i % LEASES_PER_LOCK == 0) {
                Optional<HeldLock> _ = holder.election("train/leaders/" + i).ttl(TTL).tryAcquire();
            }
        }
    }

    /** A new TLS context has no session to resume, so each connection needs a full handshake. */
    private CanvassClient connect() {
        return CanvassClient.builder().nodes(url).token(token).sslContext(trust.createSslContext())
                .timeout(Duration.ofMinutes(1)).build();
    }

    void startAndStopAnInstance() {
        try (CanvassClient client = connect();
                Watch _ = client.watchWithInitial("train/config/", (_, _) -> {});
                RegisteredKey key = client.register("train/instances/" + UUID.randomUUID(), "0", TTL)) {
            client.put("train/config/app", "1");
            boolean _ = key.update("1");
        }
    }

    @Override
    public void close() {
        holder.close();
    }
}
