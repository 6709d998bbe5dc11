package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Pace;

/**
 * Renews each lease for a while, then lets it expire. Checks that it lasts at least its TTL, counted from when the last
 * acknowledged keep-alive was sent.
 */
final class LeaseHolder implements Runnable {
    private final List<String> urls;
    private final Access access;
    private final Duration ttl;
    private final Pace pace;
    private final List<Long> lateMillis = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private volatile boolean stopped;
    private int turn;

    LeaseHolder(List<String> urls, Access access, Duration ttl, Pace pace) {
        this.urls = List.copyOf(urls);
        this.access = access;
        this.ttl = ttl;
        this.pace = pace;
    }

    void stop() {
        stopped = true;
    }

    /** For each lease that expired, how late the expiry was observed. */
    synchronized List<Long> lateMillis() {
        return List.copyOf(lateMillis);
    }

    /** Leases that ended early. */
    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    @Override
    public void run() {
        try (Http http = new Http(Duration.ofSeconds(3), access)) {
            while (!stopped) {
                pace.next();
                long sentNanos = System.nanoTime();
                Http.Reply granted = http.send("POST", url() + "/v1/leases", "{\"ttl\":\"" + ttl.toMillis() + "ms\"}");
                if (granted.status() == 201) {
                    follow(http, granted.json().path("id").asString(), sentNanos);
                } else {
                    next();
                }
            }
        }
    }

    private String url() {
        return urls.get(turn % urls.size());
    }

    private void next() {
        turn++;
        sleep(Duration.ofMillis(150));
    }

    /** @param grantedNanos when the grant request was sent */
    private void follow(Http http, String lease, long grantedNanos) {
        long keptNanos = grantedNanos;
        for (int i = 0; i < 4; i++) {
            sleep(ttl.dividedBy(4));
            long sentNanos = System.nanoTime();
            Http.Reply reply = http.send("POST", url() + "/v1/leases/" + lease + "/keepalive", "");
            if (reply.status() == 200) {
                keptNanos = sentNanos;
            } else if (reply.status() == 404) {
                gone(lease, keptNanos);
                return;
            } else {
                turn++;
            }
        }
        awaitEnd(http, lease, keptNanos);
    }

    private void awaitEnd(Http http, String lease, long keptNanos) {
        while (!stopped) {
            Http.Reply reply = http.get(url() + "/v1/leases/" + lease);
            if (reply.status() == 404) {
                gone(lease, keptNanos);
                return;
            }
            if (reply.status() != 200) {
                turn++;
            }
            // Most polls are near the deadline, where they notice the smallest error.
            long distanceMillis = Math.abs(ttl.toMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - keptNanos));
            sleep(Duration.ofMillis(Math.clamp(distanceMillis / 2, 100, 1000)));
        }
    }

    private synchronized void gone(String lease, long keptNanos) {
        long late = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - keptNanos) - ttl.toMillis();
        if (late < 0) {
            violations.add("Lease " + lease + " ended " + -late + " ms early");
        }
        lateMillis.add(late);
    }

    private static void sleep(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
