package io.canvass.kv.e2e.load;

import java.util.List;
import java.util.Optional;
import java.util.Random;

import io.canvass.kv.e2e.harness.ClientHistory;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.raft.simulation.Operation;

/** Reads and writes keys on random nodes, and records each request in a history. Not thread-safe. */
final class RandomClient implements AutoCloseable {
    private final String name;
    private final List<String> urls;
    private final ClientHistory history;
    private final Random random;
    private final Http http;
    private int values;

    /** @param http closed with this client */
    RandomClient(String name, List<String> urls, ClientHistory history, Random random, Http http) {
        this.name = name;
        this.urls = List.copyOf(urls);
        this.history = history;
        this.random = random;
        this.http = http;
    }

    /** Sends one or two requests for one of the keys. */
    void step(SharedKeys keys) {
        SharedKeys.Key key = keys.any(random, this::create);
        int draw = random.nextInt(100);
        if (draw < 40) {
            read(key.name());
        } else if (draw < 70) {
            put(key.name());
        } else if (draw < 99) {
            compareAndSet(key.name());
        } else if (key.claimDelete()) {
            delete(key.name());
        }
    }

    /** Writes a key for the first time; returns whether that was acknowledged. */
    boolean create(String key) {
        return write(key, Operation.Kind.COMPARE_AND_SET, Optional.empty(), "If-None-Match", "*") == Http.Outcome.ACKNOWLEDGED;
    }

    /** Returns whether the read succeeded. */
    boolean read(String key) {
        String url = anyUrl();
        long invoked = history.now();
        return history.read(url, key, invoked, http.get(path(url, key))).isPresent();
    }

    @Override
    public void close() {
        http.close();
    }

    private void put(String key) {
        write(key, Operation.Kind.WRITE, Optional.empty());
    }

    /** Reads the key, then overwrites it on condition that it has not changed. */
    private void compareAndSet(String key) {
        String url = anyUrl();
        long invoked = history.now();
        Http.Reply reply = http.get(path(url, key));
        Optional<String> found = history.read(url, key, invoked, reply);
        if (found.equals(ClientHistory.DELETED)) {
            write(key, Operation.Kind.COMPARE_AND_SET, found, "If-None-Match", "*");
        } else if (found.isPresent()) {
            write(key, Operation.Kind.COMPARE_AND_SET, found, "If-Match", reply.etag());
        }
    }

    private void delete(String key) {
        String url = anyUrl();
        Operation sent = sent(key, Operation.Kind.WRITE, ClientHistory.DELETED, Optional.empty());
        history.write(url, sent, http.delete(path(url, key) + "?prev=true"));
    }

    private Http.Outcome write(String key, Operation.Kind kind, Optional<String> expected, String... headers) {
        String url = anyUrl();
        String value = name + "-" + ++values;
        Operation sent = sent(key, kind, Optional.of(value), expected);
        return history.write(url, sent, http.put(path(url, key) + "?prev=true", value, headers));
    }

    private Operation sent(String key, Operation.Kind kind, Optional<String> value, Optional<String> expected) {
        return new Operation(key, kind, history.now(), Operation.NEVER, value, expected, false);
    }

    private String anyUrl() {
        return urls.get(random.nextInt(urls.size()));
    }

    private static String path(String url, String key) {
        return url + "/v1/kv/" + key;
    }
}
