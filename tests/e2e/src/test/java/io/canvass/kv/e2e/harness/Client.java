package io.canvass.kv.e2e.harness;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** A client whose {@link Route} picks the node for each request. Not thread-safe. */
public final class Client implements AutoCloseable {
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(10);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(150);

    private final Http http;
    private final Route route;
    private final BooleanSupplier goesOn;

    /** @param http closed with this client */
    public Client(Route route, Http http, BooleanSupplier goesOn) {
        this.http = http;
        this.route = route;
        this.goesOn = goesOn;
    }

    public boolean goesOn() {
        return goesOn.getAsBoolean();
    }

    /** Sends the request once. The route then chooses the node for the next request. */
    public Http.Reply put(String key, String value, String... headers) {
        return settled(url -> http.put(url + "/v1/kv/" + key, value, headers));
    }

    public Http.Reply post(String path, String... headers) {
        return settled(url -> http.post(url + path, headers));
    }

    public Http.Reply get(String key) {
        return settled(url -> http.get(url + "/v1/kv/" + key));
    }

    @Override
    public void close() {
        http.close();
    }

    private Http.Reply settled(Function<String, Http.Reply> request) {
        String url = route.next();
        long begun = System.nanoTime();
        Http.Reply reply = request.apply(url);
        long tookNanos = System.nanoTime() - begun;
        route.settled(url, reply, tookNanos);
        // Leave CPU time for nodes that are starting. With seven clients, a request is still in flight most of the time.
        LockSupport.parkNanos(reply.reach() == Http.Reach.ANSWERED
                ? Math.clamp(4 * tookNanos, SHORTEST_PAUSE.toNanos(), LONGEST_PAUSE.toNanos())
                : LONGEST_PAUSE.toNanos());
        if (!reply.isSuccess()) {
            NodeStarts.giveWay();
        }
        return reply;
    }
}
