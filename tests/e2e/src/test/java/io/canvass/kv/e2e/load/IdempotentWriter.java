package io.canvass.kv.e2e.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.canvass.kv.e2e.harness.Client;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Keys;

/**
 * Adds 1 to a counter with a new {@code Idempotency-Key}, retries until it has the result, and then repeats an earlier
 * addition. As the only writer it knows every result: addition n returns n, however often it is sent.
 */
final class IdempotentWriter implements Writer {
    private final String key;
    private final Random random;
    /** The first result of each acknowledged addition. */
    private final List<String> results = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    /** Whether the addition after the last acknowledged one had an unknown outcome. */
    private boolean nextMayBeThere;

    IdempotentWriter(String key, Random random) {
        this.key = key;
        this.random = random;
    }

    @Override
    public boolean step(Client client) {
        Http.Reply reply = add(client, results.size());
        if (!reply.isSuccess()) {
            nextMayBeThere |= reply.outcome() == Http.Outcome.UNKNOWN;
            return false;
        }
        nextMayBeThere = false;
        results.add(reply.body());
        if (reply.json().path("value").asInt() != results.size()) {
            violations.add("Addition " + results.size() + " to " + key + " returned " + reply.body());
        }
        repeat(client, random.nextInt(results.size()));
        return true;
    }

    /** Repeats the oldest additions and a sample of the rest, and requires their first results. Call it after the load stops. */
    void repeatOld(Client client) {
        for (int number = 0; number < results.size(); number += 1 + number / 10) {
            Http.Reply reply = repeat(client, number);
            if (!reply.isSuccess()) {
                violations.add("A repeat of addition " + (number + 1) + " to " + key + " failed: " + reply);
            }
        }
    }

    @Override
    public List<String> violations(Keys keys) {
        List<String> all = new ArrayList<>(violations);
        long found = Long.parseLong(keys.read(key).body());
        if (found != results.size() && !(nextMayBeThere && found == results.size() + 1)) {
            all.add(key + " is " + found + " after " + results.size() + " additions");
        }
        return all;
    }

    private Http.Reply repeat(Client client, int number) {
        Http.Reply reply = add(client, number);
        if (reply.isSuccess() && !reply.body().equals(results.get(number))) {
            violations.add("A repeat returned " + reply.body() + " instead of " + results.get(number));
        }
        return reply;
    }

    private Http.Reply add(Client client, int number) {
        return client.post("/v1/counters/" + key + "?add=1", "Idempotency-Key", key + "-" + number);
    }
}
