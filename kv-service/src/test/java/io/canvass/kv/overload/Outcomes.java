package io.canvass.kv.overload;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.canvass.kv.overload.Attempt.Kind;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Judges each response, and keeps the counts. */
public final class Outcomes {
    private final Map<String, Integer> served = new TreeMap<>();
    private final Map<String, Integer> refused = new TreeMap<>();
    private final Map<String, Integer> faults = new TreeMap<>();
    private final Set<String> appliedKeys = new HashSet<>();
    private final Set<String> refusedKeys = new HashSet<>();
    private int closedUnread;
    private int closedInHandshake;

    /** The number of served requests of each kind and protocol, such as {@code WATCH/HTTP2}. */
    public Map<String, Integer> served() {
        return served;
    }

    boolean wasServedOnEachProtocol(Kind kind) {
        return served.containsKey(kind + "/HTTP2") && (kind.isEtcd() || served.containsKey(kind + "/HTTP1"));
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

    /** The number of connections that ended before the client could send its request. */
    public int closedInHandshake() {
        return closedInHandshake;
    }

    public Set<String> appliedKeys() {
        return appliedKeys;
    }

    public Set<String> refusedKeys() {
        return refusedKeys;
    }

    void recordUnsent(Kind kind) {
        closedInHandshake += kind.isIdle() ? 0 : 1;
    }

    /** @param ending why the response ended */
    void record(Attempt attempt, Link.Protocol protocol, Response response, String ending) {
        Kind kind = attempt.kind();
        String name = kind + "/" + protocol;
        int status = response.status;
        if (ending.endsWith(Response.REFUSED_STREAM) || ending.equals(Response.CLOSED_WHILE_IDLE)
                || response.grpcStatus.endsWith("etcdserver: too many requests")) {
            count(refused, name + " " + ending + response.grpcStatus);
            refusedKeys.addAll(attempt.keys());
        } else if (!response.grpcStatus.matches("0?")) {
            count(faults, name + " " + response.grpcStatus);
        } else if (kind.isEndless() && (status == kind.servedStatus || (kind == Kind.UNREAD_WATCH && status == 0))) {
            count(served, name);
        } else if (kind == Kind.UNREAD_WATCH && (status == 429 || status == 503) && !ending.equals(Response.COMPLETE)) {
            count(refused, name + " with a body that this client never read");
        } else if (status == 0 && ending.equals(Response.CLOSED) && protocol == Link.Protocol.HTTP1) {
            closedUnread++;
            refusedKeys.addAll(attempt.keys());
        } else if (!ending.equals(Response.COMPLETE)) {
            count(faults, name + " got no complete response (" + status + "): " + ending);
        } else if (status == kind.servedStatus && kind != Kind.BATCH) {
            count(served, name);
            appliedKeys.addAll(attempt.keys());
        } else {
            try {
                recordParsed(attempt, name, response);
            } catch (RuntimeException e) {
                count(faults, name + " got a malformed response (" + status + "): " + e);
            }
        }
    }

    private void recordParsed(Attempt attempt, String name, Response response) {
        List<JsonNode> lines = response.body.toString(StandardCharsets.UTF_8).lines().map(JsonMapper.shared()::readTree).toList();
        if (response.status != Kind.BATCH.servedStatus) {
            recordRefusal(name, lines.getFirst(), attempt.keys());
            return;
        }
        for (int i = 0; i < lines.size(); i++) {
            JsonNode line = lines.get(i);
            if (line.has("error")) {
                recordRefusal(name, line.get("error"), attempt.keys().subList(i, attempt.keys().size()));
            } else if (line.path("status").asInt() == 201) {
                count(served, name);
                appliedKeys.add(attempt.keys().get(i));
            } else {
                recordRefusal(name, line, attempt.keys().subList(i, i + 1));
            }
        }
    }

    private void recordRefusal(String kind, JsonNode problem, List<String> keys) {
        int status = problem.path("status").asInt();
        String limit = problem.path("property").asString("");
        boolean notApplied = problem.path("outcome").asString("").equals("not-applied");
        if (notApplied) {
            refusedKeys.addAll(keys);
        }
        if ((status == 429 || status == 503) && !limit.isEmpty() && notApplied) {
            count(refused, kind + " " + limit);
        } else {
            count(faults, kind + " " + status + " " + problem.path("detail").asString("").replaceAll("[0-9]+", "N"));
        }
    }

    private static void count(Map<String, Integer> counts, String what) {
        counts.merge(what, 1, Integer::sum);
    }
}
