package io.canvass.kv.http.lease;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.http.calls.ClusterCalls;
import io.canvass.kv.http.calls.Consistency;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.calls.Waits;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.OpenStreams;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RawPath;
import io.canvass.kv.http.watch.EventFormat;
import io.canvass.kv.http.watch.EventWriter;
import io.canvass.kv.http.watch.StreamMonitor;
import io.canvass.kv.http.watch.WatchProblems;
import io.canvass.kv.security.Security;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.LockQueue;
import io.canvass.kv.store.RequiredPermission;
import io.canvass.kv.store.Right;
import io.canvass.kv.watch.ChangeSignal;
import io.canvass.kv.watch.WatchEnd;
import io.canvass.kv.watch.WatchFilter;
import io.canvass.kv.watch.WatchHub;
import io.canvass.kv.watch.WatchRefusedException;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;

/**
 * Streams the state of a lock or election, first immediately and then after each change. A slow client skips to the
 * newest state, so nothing is buffered for it.
 */
@Component
final class QueueStreams implements Endpoints {
    private static final String SUFFIX = "/watch";
    private static final String REQUIRE_LEADER = "require-leader";
    /** Maximum number of waiters listed in an event. */
    private static final int SHOWN = 100;

    private final KvQueries queries;
    private final WatchHub hub;
    private final ClusterCalls cluster;
    private final KvProperties settings;
    private final OpenStreams open;
    private final Security security;
    private final Waits waits;

    QueueStreams(
            KvQueries queries,
            WatchHub hub,
            ClusterCalls cluster,
            KvProperties settings,
            OpenStreams open,
            Security security,
            Waits waits) {
        this.waits = waits;
        this.open = open;
        this.queries = queries;
        this.hub = hub;
        this.cluster = cluster;
        this.settings = settings;
        this.security = security;
    }

    @Override
    public List<Endpoint> endpoints() {
        return Arrays.stream(QueueKind.values()).map(this::endpoint).toList();
    }

    private Endpoint endpoint(QueueKind kind) {
        return Endpoint.of(kind.root() + "{name}" + SUFFIX, "GET", Access.to(Right.LOCK), (request, response) -> {
            String path = RawPath.of(request);
            String name = path.substring(kind.root().length(), path.length() - SUFFIX.length());
            watch(kind, KeyPath.text(name, KeyPath.MAX_KEY_BYTES), request, response);
        });
    }

    private void watch(QueueKind kind, Bytes name, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        WatchFilter.Queue queue = new WatchFilter.Queue(kind.space(), name);
        EventFormat format = EventFormat.of(request);
        QueryParameters query = QueryParameters.parse(request.getQueryString(), List.of(REQUIRE_LEADER, StreamMonitor.PROGRESS));
        boolean requireLeader = query.flag(REQUIRE_LEADER);
        Duration asked = StreamMonitor.progressInterval(query, settings);
        security.requireCurrent(RequiredPermission.on(Right.LOCK, name));
        cluster.awaitFreshness(Consistency.LOCAL);
        Replies.stamp(request, response, cluster.view());
        response.setHeader("Kv-Consistency", Consistency.LOCAL.word());
        try (ChangeSignal changeSignal = hub.changeSignal(queue); OpenStreams.Registration _ = open.enter(request)) {
            LockQueue first = look(queue);
            if (request.getMethod().equals("HEAD")) {
                EventWriter.describe(response, format);
                return;
            }
            EventWriter out = new EventWriter(response, format);
            out.connected(cluster.view(), OptionalLong.empty());
            follow(kind, queue, first, changeSignal, out, life(out, queue, asked, requireLeader, request));
        } catch (WatchRefusedException e) {
            throw WatchProblems.refused(hub, e);
        } catch (InterruptedException e) {
            // The server is shutting down.
            Thread.currentThread().interrupt();
        }
    }

    private StreamMonitor life(
            EventWriter out, WatchFilter.Queue queue, Duration asked, boolean requireLeader, HttpServletRequest request) {
        Waits.Wait wait = waits.begin(request, RequiredPermission.on(Right.LOCK, queue.name()));
        return new StreamMonitor(out, cluster, settings, asked, requireLeader, wait);
    }

    private LockQueue look(WatchFilter.Queue queue) {
        return queries.lock(queue.space(), queue.name(), SHOWN);
    }

    private void follow(
            QueueKind kind, WatchFilter.Queue queue, LockQueue first, ChangeSignal changeSignal, EventWriter out, StreamMonitor life)
            throws IOException, InterruptedException {
        LockQueue shown = first;
        write(out, kind, queue.name(), shown);
        while (true) {
            ChangeSignal.Outcome ring = changeSignal.await(life.waitNanos());
            if (!life.isAllowed()) {
                life.revoked();
                return;
            }
            switch (ring) {
                case CHANGED -> {
                    LockQueue now = look(queue);
                    if (differs(now, shown)) {
                        shown = now;
                        write(out, kind, queue.name(), shown);
                    }
                }
                case QUIET -> {}
                case ENDED -> {
                    life.goodbye(changeSignal.end().orElseThrow() instanceof WatchEnd.Goodbye(WatchEnd.Reason reason)
                            ? reason.word()
                            : WatchEnd.Reason.SHUTDOWN.word());
                    return;
                }
            }
            if (life.mustEnd(shown.revision())) {
                return;
            }
        }
    }

    /** Ignores the revision. */
    private static boolean differs(LockQueue one, LockQueue other) {
        return !one.holder().equals(other.holder())
                || one.waiters() != other.waiters()
                || !one.waiting().equals(other.waiting());
    }

    private static void write(EventWriter out, QueueKind kind, Bytes name, LockQueue queue) throws IOException {
        out.event("change", OptionalLong.of(queue.revision()), json -> {
            json.writeNumberProperty("revision", queue.revision());
            json.writeStringProperty("name", name.toUtf8());
            if (queue.holder().isEmpty()) {
                json.writeNullProperty("holder");
            } else {
                json.writeObjectPropertyStart("holder");
                QueueJson.ticket(json, kind, queue.holder().get());
                json.writeEndObject();
            }
            QueueJson.waiters(json, kind, queue);
        });
        out.flush();
    }
}
