package io.canvass.kv.fuzz;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import tools.jackson.databind.json.JsonMapper;

/** Valid requests that inspect and reset the node between fuzzed ones. */
final class Plain {
    private static final String PROBE = "/v1/kv/fuzz-probe";
    /** The maximum number of rounds in {@link #endLeases}. Each round revokes up to one page of leases. */
    private static final int ROUNDS = 100;

    private Plain() {}

    static Optional<Answer> get(int port, String target) throws IOException {
        return send(port, new RequestDraft("GET", target));
    }

    /** The current revision, from a linearizable read. */
    static long revision(int port) throws IOException {
        Answer answer = get(port, PROBE).orElseThrow(() -> new IOException("A plain GET got no answer"));
        return Long.parseLong(answer.header("Kv-Store-Revision")
                .orElseThrow(() -> new IOException("A plain GET was answered " + answer)));
    }

    /**
     * Revokes all leases, so that no expiry changes the revision. This includes leases of abandoned lock requests that
     * are granted meanwhile.
     *
     * @throws IOException if leases remain after the last round
     */
    static void endLeases(int port) throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            Answer answer = get(port, "/v1/leases").orElseThrow(() -> new IOException("Cannot list the leases"));
            List<String> ids = JsonMapper.shared()
                    .readTree(answer.body())
                    .path("items")
                    .valueStream()
                    .map(lease -> lease.path("id").asString())
                    .toList();
            if (ids.isEmpty()) {
                return;
            }
            for (String id : ids) {
                Optional<Answer> _ = send(port, new RequestDraft("DELETE", "/v1/leases/" + id));
            }
        }
        throw new IOException("Leases remain after revocation: " + get(port, "/v1/leases"));
    }

    /** Writes and reads a key, and describes the failure, if any. */
    static Optional<String> isAlive(int port, long number) throws IOException {
        String value = "alive-" + number;
        Optional<Answer> put = send(port, new RequestDraft("PUT", PROBE).body(value));
        if (put.filter(answer -> answer.status() == 200 || answer.status() == 201).isEmpty()) {
            return Optional.of("A plain PUT was answered " + put);
        }
        Optional<Answer> read = get(port, PROBE);
        return read.filter(answer -> answer.status() == 200 && answer.body().equals(value)).isPresent()
                ? Optional.empty()
                : Optional.of("A plain GET after it was answered " + read);
    }

    private static Optional<Answer> send(int port, RequestDraft draft) throws IOException {
        Exchange exchange = new Exchange(
                0, List.of(draft.bytes(true)), List.of(draft.method), true, true, false, Exchange.Ending.WAIT);
        return Conversation.hold(port, exchange).answers().stream().findFirst();
    }
}
