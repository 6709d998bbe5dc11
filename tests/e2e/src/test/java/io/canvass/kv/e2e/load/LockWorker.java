package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Pace;

/**
 * Repeatedly acquires a lock and writes to the protected resource. Sometimes it sleeps past its lease before it writes,
 * like a paused process. The resource must reject the outdated token.
 */
final class LockWorker implements Runnable {
    private static final int WRITES = 5;

    private final String id;
    private final String lock;
    private final List<String> urls;
    private final Access access;
    private final FencedResource resource;
    private final Duration ttl;
    private final Pace pace;
    private final AtomicLong taken = new AtomicLong();
    private volatile boolean stopped;
    private int turn;
    /** The token of the last release attempt, whatever its outcome. */
    private long givenBack;

    LockWorker(String id, String lock, List<String> urls, Access access, FencedResource resource, Duration ttl, Pace pace) {
        this.id = id;
        this.lock = lock;
        this.urls = List.copyOf(urls);
        this.access = access;
        this.resource = resource;
        this.ttl = ttl;
        this.pace = pace;
        this.turn = Math.floorMod(id.hashCode(), urls.size());
    }

    void stop() {
        stopped = true;
    }

    long taken() {
        return taken.get();
    }

    @Override
    public void run() {
        try (Http http = new Http(Duration.ofSeconds(8), access)) {
            while (!stopped) {
                pace.next();
                long sentNanos = System.nanoTime();
                Http.Reply reply = put(http, "?wait=2s");
                if (reply.isSuccess()) {
                    taken.incrementAndGet();
                    long token = reply.json().path("token").asLong();
                    hold(http, token, token == givenBack ? sentNanos : sentNanos + ttl.toNanos());
                } else {
                    turn++;
                    pause(150);
                }
            }
        }
    }

    private Http.Reply put(Http http, String query) {
        String body = "{\"owner\":\"" + id + "\",\"ttl\":\"" + ttl.toMillis() + "ms\"}";
        return http.send("PUT", urls.get(turn % urls.size()) + lock + query, body);
    }

    private void hold(Http http, long token, long untilNanos) {
        for (int i = 0; i < WRITES && !stopped; i++) {
            if (!resource.write(token, id, untilNanos)) {
                return;
            }
            pause(ThreadLocalRandom.current().nextInt(20) == 0 ? 2 * ttl.toMillis() : 20);
        }
        resource.release(token);
        givenBack = token;
        http.deleteIf(urls.get(turn % urls.size()) + lock, "\"" + token + "\"");
    }

    private static void pause(long millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
