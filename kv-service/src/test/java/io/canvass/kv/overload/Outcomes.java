package io.canvass.kv.overload;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.canvass.kv.api.Wire;
import io.canvass.kv.overload.Attempt.Kind;
import tools.jackson.databind.JsonNode;

/** Judges each response, and keeps the counts. */
public final class Outcomes {
    static final String GAVE_UP = "the client gave up";

    private static final int STATUS_AT = "HTTP/1.1 ".length();

    private final Map<String, Integer> served = new TreeMap<>();
    private final Map<String, Integer> refused = new TreeMap<>();
    private final Map<String, Integer> faults = new TreeMap<>();
    private final Set<String> appliedKeys = new HashSet<>();
    private final Set<String> refusedKeys = new HashSet<>();
    private int closedUnread;

    /** The number of served requests of each kind. */
    public Map<String, Integer> served() {
        return served;
    }

    /** The number of refusals, by the kind of request and the name of the limit. */
    public Map<String, Integer> refused() {
        return refused;
    }

    /** The number of responses that were neither served nor properly refused, by description. */
    public Map<String, Integer> faults() {
        return faults;
    }

    /** The number of connections that the server closed without any response. Their writes count as refused. */
    public int closedUnread() {
        return closedUnread;
    }

    public Set<String> appliedKeys() {
        return appliedKeys;
    }

    public Set<String> refusedKeys() {
        return refusedKeys;
    }

    /**
     * @param start the first bytes of the response
     * @param ending why the connection ended, or empty if the server closed it normally
     */
    void record(Attempt attempt, byte[] start, String ending) {
        Kind kind = attempt.kind();
        int status = start.length < STATUS_AT + 3 ? 0 : Integer.parseInt(new String(start, STATUS_AT, 3, StandardCharsets.US_ASCII));
        if (kind.isEndless() && (status == kind.servedStatus || (kind == Kind.UNREAD_WATCH && status == 0))) {
            count(served, kind.name());
        } else if (start.length == 0 && !ending.equals(GAVE_UP)) {
            closedUnread++;
            refusedKeys.addAll(attempt.keys());
        } else if (status == 0 || (status == kind.servedStatus && !ending.isEmpty())) {
            count(faults, kind + " got no complete response: " + ending);
        } else if (status == kind.servedStatus && kind != Kind.BATCH) {
            count(served, kind.name());
            appliedKeys.addAll(attempt.keys());
        } else {
            recordParsed(attempt, start);
        }
    }

    private void recordParsed(Attempt attempt, byte[] response) {
        Wire.Reply reply;
        try {
            reply = Wire.Reply.read(new ByteArrayInputStream(response), "GET");
        } catch (IOException | RuntimeException e) {
            count(faults, attempt.kind() + " got a malformed response: " + e);
            return;
        }
        if (reply.status() != Kind.BATCH.servedStatus) {
            recordRefusal(attempt.kind(), reply.json(), attempt.keys());
            return;
        }
        List<JsonNode> lines = reply.lines();
        for (int i = 0; i < lines.size(); i++) {
            JsonNode line = lines.get(i);
            if (line.has("error")) {
                recordRefusal(Kind.BATCH, line.get("error"), attempt.keys().subList(i, attempt.keys().size()));
            } else if (line.path("status").asInt() == 201) {
                count(served, Kind.BATCH.name());
                appliedKeys.add(attempt.keys().get(i));
            } else {
                recordRefusal(Kind.BATCH, line, attempt.keys().subList(i, i + 1));
            }
        }
    }

    /** Only the response to a write has an outcome. */
    private void recordRefusal(Kind kind, JsonNode problem, List<String> keys) {
        int status = problem.path("status").asInt();
        String limit = problem.path("property").asString("");
        boolean notApplied = problem.path("outcome").asString("").equals("not-applied");
        if (notApplied) {
            refusedKeys.addAll(keys);
        }
        if ((status == 429 || status == 503) && !limit.isEmpty() && (notApplied || !kind.writes())) {
            count(refused, kind + " " + limit);
        } else {
            count(faults, kind + " " + status + " " + problem.path("detail").asString("").replaceAll("[0-9]+", "N"));
        }
    }

    private static void count(Map<String, Integer> counts, String what) {
        counts.merge(what, 1, Integer::sum);
    }
}
