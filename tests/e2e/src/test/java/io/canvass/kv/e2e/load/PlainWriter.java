package io.canvass.kv.e2e.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.canvass.kv.e2e.harness.Client;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Keys;

/**
 * Writes each key once, without preconditions or retries. A second version would mean that the cluster duplicated the
 * write. A write reported as not applied must not appear.
 */
final class PlainWriter implements Writer {
    private static final String VALUE = "once";

    private final String name;
    /** Indexed by key number. */
    private final List<Http.Outcome> outcomes = new ArrayList<>();

    PlainWriter(String name) {
        this.name = name;
    }

    @Override
    public boolean step(Client client) {
        Http.Outcome outcome = client.put(Keys.name(name, outcomes.size()), VALUE).outcome();
        outcomes.add(outcome);
        return outcome == Http.Outcome.ACKNOWLEDGED;
    }

    @Override
    public List<String> violations(Keys keys) {
        Map<String, Keys.Entry> found = keys.read(name, outcomes.size());
        List<String> all = new ArrayList<>();
        for (int number = 0; number < outcomes.size(); number++) {
            String key = Keys.name(name, number);
            Keys.Entry entry = found.get(key);
            if (entry != null && entry.version() != 1) {
                all.add(key + " was sent once and applied " + entry.version() + " times");
            }
            switch (outcomes.get(number)) {
                case ACKNOWLEDGED -> {
                    if (entry == null) {
                        all.add(key + " was acknowledged but is missing");
                    }
                }
                case NOT_APPLIED -> {
                    if (entry != null) {
                        all.add(key + " was reported as not applied but exists");
                    }
                }
                case PRECONDITION_FAILED -> all.add(key + " was refused for a precondition that was not set");
                case UNKNOWN -> {
                    // The key may or may not exist.
                }
            }
        }
        return all;
    }
}
