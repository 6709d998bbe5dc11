package io.canvass.kv.e2e.load;

import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.e2e.harness.Client;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.Keys;

/**
 * Overwrites a key and reads it back, to detect stale reads and lost writes. After an unknown outcome it abandons the
 * key, because that write could still overwrite later ones.
 */
final class ReadingWriter implements Writer {
    private final String name;
    private final List<Register> registers = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();

    private static final class Register {
        private final String key;
        /** The sequence number of the last acknowledged write, or 0. */
        private long acknowledged;
        /** The sequence number of the last write sent. Differs from {@link #acknowledged} only after an unknown outcome. */
        private long sent;

        Register(String key) {
            this.key = key;
        }
    }

    ReadingWriter(String name) {
        this.name = name;
    }

    @Override
    public boolean step(Client client) {
        if (registers.isEmpty() || registers.getLast().sent != registers.getLast().acknowledged) {
            registers.add(new Register(Keys.name(name, registers.size())));
        }
        Register register = registers.getLast();
        long next = register.acknowledged + 1;
        Http.Outcome outcome = client.put(register.key, Long.toString(next)).outcome();
        if (outcome == Http.Outcome.UNKNOWN) {
            register.sent = next;
        }
        if (outcome != Http.Outcome.ACKNOWLEDGED) {
            return false;
        }
        register.sent = next;
        register.acknowledged = next;
        Http.Reply read = client.get(register.key);
        if (read.isSuccess() && !read.body().equals(Long.toString(next))) {
            violations.add(register.key + " was read as " + read.body() + " after " + next + " was acknowledged");
        }
        return true;
    }

    @Override
    public List<String> violations(Keys keys) {
        List<String> all = new ArrayList<>(violations);
        for (Register register : registers) {
            if (register.acknowledged > 0) {
                long found = Long.parseLong(keys.read(register.key).body());
                if (found != register.acknowledged && found != register.sent) {
                    all.add(register.key + " was acknowledged as " + register.acknowledged + ", sent as " + register.sent
                            + " but is " + found);
                }
            }
        }
        return all;
    }
}
