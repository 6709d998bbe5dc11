package io.canvass.kv.fuzz;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends requests to one node sequentially and checks each response. No other client may write meanwhile. */
public final class HttpFuzz {
    private static final int BETWEEN_SIGNS_OF_LIFE = 100;
    private static final int REPEATS = 3;
    private static final long BETWEEN_LOOKS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int LOOKS_AT_REST = 10;
    private static final int LOOKS_AT_MOST = 600;

    private final int port;
    private final ResponseChecks judge;
    private final Map<Integer, Long> statuses = new TreeMap<>();
    private long sent;
    private long moved;

    /** @param port the HTTP port of a local node */
    public HttpFuzz(int port) {
        this.port = port;
        this.judge = new ResponseChecks(port);
    }

    /** Sends the requests generated from the seed, and describes the failed checks, if any. */
    public Optional<String> next(long number) throws IOException {
        Exchange exchange = HttpRequests.exchange(number);
        long before = Plain.revision(port);
        Conversation conversation = Conversation.hold(port, exchange);
        conversation.answers().forEach(answer -> statuses.merge(answer.status(), 1L, Long::sum));
        sent++;
        List<String> faults = judge.judge(exchange, conversation);
        if (faults.isEmpty() && saysNothingHappened(exchange, conversation) && Plain.revision(port) != before) {
            faults = movedAgain(exchange) ? List.of("The response reported no change, but the revision rose") : List.of();
        }
        if (faults.isEmpty() && sent % BETWEEN_SIGNS_OF_LIFE == 0) {
            faults = Plain.isAlive(port, number).stream().toList();
        }
        return faults.isEmpty()
                ? Optional.empty()
                : Optional.of(String.join("\n", faults) + "\nThe request:\n" + exchange.shown() + "\nThe answers:\n"
                        + conversation.answers());
    }

    public String summary() {
        return sent + " connections, answers by status " + statuses + ", " + moved + " times the revision moved by itself";
    }

    public long answers(int status) {
        return statuses.getOrDefault(status, 0L);
    }

    /**
     * Repeats the exchange on an idle store. Abandoned requests and lease expiry can also raise the revision, but a
     * wrongly applied request raises it every time.
     */
    private boolean movedAgain(Exchange exchange) throws IOException {
        for (int i = 0; i < REPEATS; i++) {
            long before = revisionAtRest();
            Conversation.hold(port, exchange);
            if (Plain.revision(port) == before) {
                moved++;
                return false;
            }
        }
        return true;
    }

    /** Waits for the revision to settle. On a timeout, returns the last one seen. */
    private long revisionAtRest() throws IOException {
        long seen = Plain.revision(port);
        int same = 0;
        for (int looks = 0; looks < LOOKS_AT_MOST && same < LOOKS_AT_REST; looks++) {
            LockSupport.parkNanos(BETWEEN_LOOKS_NANOS);
            long now = Plain.revision(port);
            same = now == seen ? same + 1 : 0;
            seen = now;
        }
        return seen;
    }

    private static boolean saysNothingHappened(Exchange exchange, Conversation conversation) {
        return exchange.methods().size() == conversation.answers().size()
                && conversation.answers().stream().allMatch(HttpFuzz::saysNothingHappened);
    }

    private static boolean saysNothingHappened(Answer answer) {
        if (answer.status() < 400) {
            return false;
        }
        try {
            if (answer.body().isEmpty()) {
                return true;
            }
            JsonNode problem = JsonMapper.shared().readTree(answer.body());
            // A lock request that timed out did change the store: it joined the queue and left it again.
            return !problem.path("outcome").asString("").equals("unknown")
                    && !problem.path("type").asString("").equals("/problems/lock-held");
        } catch (JacksonException e) {
            return false;
        }
    }
}
