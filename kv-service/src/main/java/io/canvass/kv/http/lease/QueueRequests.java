package io.canvass.kv.http.lease;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.http.calls.ClusterCalls;
import io.canvass.kv.http.calls.Conflicts;
import io.canvass.kv.http.calls.Consistency;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.calls.Waits;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.ETagCondition;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.EntityTags;
import io.canvass.kv.http.request.Pages;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.lease.LeaseDeadlines;
import io.canvass.kv.lease.QueueWatch;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.LockQueue;
import io.canvass.kv.store.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;

/** The endpoints that acquire, renew, read and release locks and elections. */
@Component
final class QueueRequests implements Endpoints {
    private static final String LIMIT = "limit";

    private final QueueWait.Parts parts;
    private final ClusterCalls cluster;
    private final KvQueries reader;
    private final LeaseDeadlines deadlines;

    QueueRequests(
            KvQueries reader,
            ClusterCalls cluster,
            QueueWatch watch,
            LeaseDeadlines deadlines,
            Waits waits) {
        waits.onStop(watch::wakeAll);
        this.parts = new QueueWait.Parts(cluster, reader, watch, deadlines, waits);
        this.cluster = cluster;
        this.reader = reader;
        this.deadlines = deadlines;
    }

    @Override
    public List<Endpoint> endpoints() {
        return Arrays.stream(QueueKind.values())
                .map(kind -> Endpoint.of(
                                kind.root() + "{name}", "GET", Access.to(Right.LOCK), (request, response) -> get(kind, request, response))
                        .and("PUT", Access.to(Right.LOCK), (request, response) -> put(kind, request, response))
                        .and("DELETE", Access.to(Right.LOCK), (request, response) -> delete(kind, request, response)))
                .toList();
    }

    private void put(QueueKind kind, HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueueClaim claim = QueueClaim.of(kind, request, parts.watch().maxWait());
        QueueWait.Taken taken = new QueueWait(request, claim, parts).take();
        Ticket ticket = taken.ticket();
        Map<Long, Long> left = claim.lease().isPresent()
                ? deadlines.remainingMillis(List.of(ticket.getLease()), LeaseDeadlines.Whom.LEADER)
                // The remaining time is a lower bound, because the leader started the TTL after the command was sent.
                : Map.of(ticket.getLease(), Math.max(0, claim.ttl().toMillis() - millisSince(taken.askedNanos())));
        response.setStatus(taken.renewed() ? HttpServletResponse.SC_OK : HttpServletResponse.SC_CREATED);
        Replies.stamp(request, response, cluster.view());
        response.setHeader("ETag", EntityTags.format(ticket.getToken()));
        reply(response, KvJson.object(json -> QueueJson.held(json, kind, claim.name(), ticket, left)));
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    private void get(QueueKind kind, HttpServletRequest request, HttpServletResponse response) throws IOException {
        Bytes name = QueueClaim.name(kind, request);
        QueryParameters query =
                QueryParameters.parse(request.getQueryString(), List.of(LIMIT, Consistency.PARAMETER));
        int limit = Pages.limit(query);
        Consistency consistency = Consistency.of(query);
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, "Accept that type or */*.");

        cluster.awaitFreshness(consistency);
        LockQueue queue = reader.lock(kind.space(), name, limit);
        Ticket holder = queue.holder().orElseThrow(() -> QueueProblems.nobody(kind).asException());
        Map<Long, Long> left = deadlines.remainingMillis(
                List.of(holder.getLease()),
                consistency == Consistency.LOCAL ? LeaseDeadlines.Whom.THIS_NODE : LeaseDeadlines.Whom.LEADER);

        Replies.stamp(request, response, cluster.view());
        response.setHeader("Kv-Consistency", consistency.word());
        response.setHeader("Kv-Store-Revision", Long.toString(queue.revision()));
        response.setHeader("ETag", EntityTags.format(holder.getToken()));
        reply(response, KvJson.object(json -> QueueJson.queue(json, kind, name, queue, holder, left)));
    }

    private void delete(QueueKind kind, HttpServletRequest request, HttpServletResponse response) throws IOException {
        Bytes name = QueueClaim.name(kind, request);
        QueryParameters.parse(request.getQueryString(), List.of());
        OptionalLong token = token(kind, request);
        // An entity tag that cannot be a token is sent as 0. No ticket has token 0, so it is treated as an unknown token.
        Command release = Command.newBuilder()
                .setLockRelease(QueueClaim.release(kind, name, token.orElse(0)))
                .build();
        Result result = cluster.write(release, Problem.Repeat.SAFE);
        Optional<Ticket> next = Optional.empty();
        if (result.hasRefused()) {
            Refused refused = result.getRefused();
            if (refused.getReason() != Refused.Reason.NOT_HOLDER) {
                throw new IllegalStateException("The store refused a release for an unexpected reason: " + refused.getReason());
            }
            if (refused.hasHolder()) {
                throw notHolder(kind, refused.getHolder(), request);
            }
        } else if (result.getLockReleased().hasHolder()) {
            next = Optional.of(result.getLockReleased().getHolder());
        }
        released(kind, name, result, next, request, response);
    }

    private ProblemException notHolder(QueueKind kind, Ticket holder, HttpServletRequest request) {
        Map<Long, Long> left = deadlines.remainingMillis(List.of(holder.getLease()), LeaseDeadlines.Whom.LEADER);
        return Conflicts.explained(QueueProblems.notHolder(kind, holder, left), request).asException();
    }

    private void released(
            QueueKind kind,
            Bytes name,
            Result result,
            Optional<Ticket> next,
            HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        Replies.stamp(request, response, cluster.view());
        reply(response, KvJson.object(json -> {
            json.writeStringProperty("name", name.toUtf8());
            json.writeBooleanProperty("released", result.hasLockReleased());
            json.writeNumberProperty("revision", result.getRevision());
            if (next.isPresent()) {
                QueueJson.holder(json, kind, next.get(), Map.of());
            } else {
                json.writeNullProperty("holder");
            }
        }));
    }

    /** Empty if the entity tag cannot be a token, for example because it is weak. */
    private static OptionalLong token(QueueKind kind, HttpServletRequest request) {
        return switch (ETagCondition.of(request)) {
            case ETagCondition.AnyOf any when any.revisions().size() <= 1 ->
                any.revisions().stream().mapToLong(Long::longValue).findFirst();
            case ETagCondition.None _ -> throw QueueProblems.tokenRequired(kind).asException();
            case ETagCondition.AnyOf _ -> throw unclear(kind);
            case ETagCondition.MustExist _ -> throw unclear(kind);
            case ETagCondition.MustNotExist _ -> throw unclear(kind);
            case ETagCondition.NoneOf _ -> throw unclear(kind);
        };
    }

    private static ProblemException unclear(QueueKind kind) {
        return QueryParameters.invalid("The " + kind.noun() + " can be released only with exactly one token in If-Match. "
                + QueueProblems.TOKEN);
    }

    private static void reply(HttpServletResponse response, byte[] body) throws IOException {
        response.setHeader("Cache-Control", "no-store");
        Replies.send(response, MediaType.APPLICATION_JSON_VALUE, body);
    }
}
