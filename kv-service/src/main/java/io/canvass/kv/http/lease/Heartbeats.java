package io.canvass.kv.http.lease;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.error.ProblemReplies;
import io.canvass.kv.http.json.JsonBody;
import io.canvass.kv.http.json.JsonReader;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.Refusals;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.PendingReply;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.node.service.DurationText;
import io.canvass.kv.node.service.Pending;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.locks.Heartbeat;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.Right;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code PUT /v1/heartbeat}: renews several leases, and reports the places that they keep in queues. */
@Component
final class Heartbeats implements Endpoints {
    private static final int MAX_LEASES = 100;
    private static final String LEASES = "leases";

    private final Heartbeat heartbeat;
    private final ReadBarrier reads;
    private final ProblemReplies problems;

    Heartbeats(Heartbeat heartbeat, ReadBarrier reads, ProblemReplies problems) {
        this.heartbeat = heartbeat;
        this.reads = reads;
        this.problems = problems;
    }

    @Override
    public List<Endpoint> endpoints() {
        PendingReply.Handler beat = this::beat;
        return List.of(Endpoint.of("/v1/heartbeat", "PUT", Access.to(Right.WRITE, Right.LOCK), beat));
    }

    private PendingReply beat(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters.parse(request.getQueryString(), List.of());
        List<Heartbeat.Item> items = items(request);
        List<Pending<Heartbeat.Answer>> answers =
                heartbeat.begin(items, LeaseRequests.pace(request), LeaseRequests.thread(request));
        boolean inMemory = items.stream().allMatch(item -> item.place().isEmpty());
        CompletableFuture<?>[] ends = answers.stream().map(Pending::done).toArray(CompletableFuture<?>[]::new);
        return new PendingReply(CompletableFuture.allOf(ends), () -> inMemory, () -> {
            List<Consumer<JsonGenerator>> results = new ArrayList<>();
            for (int i = 0; i < items.size(); i++) {
                results.add(result(items.get(i).lease(), answers.get(i), request));
            }
            Replies.sendUncached(request, response, reads.view(), json -> {
                json.writeArrayPropertyStart(LEASES);
                for (int i = 0; i < items.size(); i++) {
                    json.writeStartObject();
                    json.writeStringProperty("id", KvJson.lease(items.get(i).lease()));
                    results.get(i).accept(json);
                    json.writeEndObject();
                }
                json.writeEndArray();
            });
        });
    }

    /** A failure that does not concern only this lease fails the request, so that the client tries another node. */
    private Consumer<JsonGenerator> result(long lease, Pending<Heartbeat.Answer> pending, HttpServletRequest request) {
        Heartbeat.Answer answer;
        try {
            answer = pending.get();
        } catch (RuntimeException e) {
            Problem problem = Refusals.problemOf(e)
                    .filter(known -> known.status() == HttpServletResponse.SC_FORBIDDEN)
                    .orElseThrow(() -> e);
            return json -> problems.writeError(json, request, problem);
        }
        if (answer.ttlMillis() == 0) {
            return json -> problems.writeError(json, request, LeaseProblems.notRenewed(lease));
        }
        return json -> {
            json.writeStringProperty("ttl", DurationText.format(Duration.ofMillis(answer.ttlMillis())));
            answer.standing().ifPresent(
                    standing -> json.writeStringProperty("place", standing.name().toLowerCase(Locale.ROOT)));
        };
    }

    private static List<Heartbeat.Item> items(HttpServletRequest request) throws IOException {
        List<Heartbeat.Item> items = new ArrayList<>();
        JsonBody.read(request, List.of(LEASES), (_, json) -> json.array(() -> items.add(new Fields(json).read())));
        if (items.isEmpty() || items.size() > MAX_LEASES) {
            throw QueryParameters.invalid("The body has " + items.size() + " 'leases', but a heartbeat takes 1 to "
                    + MAX_LEASES + ". Nothing was renewed.");
        }
        return items;
    }

    /** Reads one element of {@code leases}. */
    private static final class Fields {
        private final JsonReader json;
        private final List<QueueKind> kinds = new ArrayList<>();
        private long lease;
        private long token;
        private Bytes name = Bytes.EMPTY;
        private Optional<Bytes> key = Optional.empty();

        Fields(JsonReader json) {
            this.json = json;
        }

        Heartbeat.Item read() {
            json.object(List.of("id", "lock", "election", "token", "key"), this::member);
            if (lease == 0 || kinds.size() != (token == 0 ? 0 : 1)) {
                throw json.invalid("must have 'id'. For a place in a queue, add 'token', and either 'lock' or 'election'");
            }
            Optional<QueueKind> kind = kinds.stream().findAny();
            return new Heartbeat.Item(lease, kind.map(one -> new Heartbeat.Place(one.space(), name, token)), key);
        }

        private void member(String member) {
            switch (member) {
                case "id" -> lease = LeaseRequests.id(json.text());
                case "token" -> token = json.number(1, Long.MAX_VALUE);
                case "key" -> key = Optional.of(json.utf8());
                default -> {
                    kinds.add(member.equals("lock") ? QueueKind.LOCK : QueueKind.ELECTION);
                    name = json.utf8();
                    if (name.size() == 0 || name.size() > ApplyLimits.MAX_NAME_BYTES) {
                        throw json.invalid("must be 1 to " + ApplyLimits.MAX_NAME_BYTES + " bytes long");
                    }
                }
            }
        }
    }
}
