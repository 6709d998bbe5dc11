package io.canvass.kv.http.watch;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.http.calls.ClusterCalls;
import io.canvass.kv.http.calls.Consistency;
import io.canvass.kv.http.calls.Freshness;
import io.canvass.kv.http.calls.ReadOptions;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.calls.Waits;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.OpenStreams;
import io.canvass.kv.security.Security;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.RangePage;
import io.canvass.kv.store.RangeQuery;
import io.canvass.kv.store.RequiredPermission;
import io.canvass.kv.store.RevisionCompactedException;
import io.canvass.kv.store.Right;
import io.canvass.kv.store.StoredValue;
import io.canvass.kv.watch.Watch;
import io.canvass.kv.watch.WatchEnd;
import io.canvass.kv.watch.WatchHub;
import io.canvass.kv.watch.WatchRefusedException;
import io.canvass.kv.watch.WatchResult;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;

/**
 * {@code GET /v1/watch}: streams this node's applied changes on the request's thread. {@link Waits} decides when a stream
 * must end.
 */
@Component
final class WatchStreams implements Endpoints {
    private static final int PAGE_ITEMS = 256;
    private static final long PAGE_BYTES = 64L << 10;

    private final KvQueries queries;
    private final WatchHub hub;
    private final ClusterCalls cluster;
    private final KvProperties settings;
    private final OpenStreams open;
    private final Security security;
    private final Waits waits;
    private final ReadOptions plain;

    WatchStreams(
            KvQueries queries,
            WatchHub hub,
            ClusterCalls cluster,
            KvProperties settings,
            OpenStreams open,
            Security security,
            Waits waits) {
        waits.onStop(hub::close);
        this.waits = waits;
        this.open = open;
        this.queries = queries;
        this.hub = hub;
        this.cluster = cluster;
        this.settings = settings;
        this.security = security;
        this.plain = ReadOptions.local(settings);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of("/v1/watch", "GET", Access.to(Right.READ), this::watch));
    }

    private void watch(HttpServletRequest request, HttpServletResponse response) throws IOException {
        EventFormat format = EventFormat.of(request);
        WatchRequest wanted = WatchRequest.of(request, settings, plain);
        // Require the right on the whole range, even an unbounded one. Forbidden keys are never silently filtered out.
        security.requireCurrent(RequiredPermission.on(Right.READ, wanted.span()));
        Freshness freshness = cluster.awaitFreshness(request, wanted.options());
        requireReached(wanted.from());
        Replies.stamp(request, response, cluster.view());
        Replies.label(response, freshness, queries.revision());
        try {
            begin(wanted, format, request, response);
        } catch (RevisionCompactedException e) {
            throw WatchProblems.compacted(e);
        } catch (WatchRefusedException e) {
            throw WatchProblems.refused(hub, e);
        } catch (InterruptedException e) {
            // Only server shutdown interrupts this thread.
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Rejects a start revision that the cluster has not reached. This node may just be behind, so it checks with the leader.
     * Without a leader, the stream starts and waits.
     */
    private void requireReached(OptionalLong from) {
        if (from.isEmpty() || from.getAsLong() <= queries.revision() + 1) {
            return;
        }
        try {
            cluster.awaitFreshness(Consistency.LINEARIZABLE);
        } catch (ProblemException e) {
            return;
        }
        long revision = queries.revision();
        if (from.getAsLong() > revision + 1) {
            throw WatchProblems.inFuture(from.getAsLong(), revision);
        }
    }

    private void begin(
            WatchRequest wanted, EventFormat format, HttpServletRequest request, HttpServletResponse response)
            throws IOException, InterruptedException {
        RangeQuery all = RangeQuery.of(wanted.span(), PAGE_ITEMS, PAGE_BYTES);
        // Check the limit before reading the first page, to keep rejections cheap.
        hub.requireRoom();
        RangePage first = wanted.initial()
                ? queries.range(all)
                : new RangePage(queries.revision(), List.of(), List.of(), 0, false, Optional.empty());
        long from = wanted.from().orElse(first.revision() + 1);
        if (request.getMethod().equals("HEAD")) {
            EventWriter.describe(response, format);
            return;
        }
        try (Watch watch = wanted.initial()
                        ? hub.watchLater(wanted.filter(), wanted.kinds(), wanted.previous(), from)
                        : hub.watch(wanted.filter(), wanted.kinds(), wanted.previous(), from);
                OpenStreams.Registration _ = open.enter(request)) {
            EventWriter out = new EventWriter(response, format);
            Stream stream = new Stream(watch, out, wanted, monitor(out, wanted, request));
            out.connected(cluster.view(), wanted.initial() ? OptionalLong.empty() : OptionalLong.of(from - 1));
            if (!wanted.initial() || stream.items(all, first)) {
                stream.follow(from - 1);
            }
        }
    }

    private StreamMonitor monitor(EventWriter out, WatchRequest wanted, HttpServletRequest request) {
        Waits.Wait wait = waits.begin(request, RequiredPermission.on(Right.READ, wanted.span()));
        return new StreamMonitor(out, cluster, settings, wanted.progressInterval(), wanted.requireLeader(), wait);
    }

    /** An open stream. */
    private final class Stream {
        private final Watch watch;
        private final EventWriter out;
        private final WatchRequest wanted;
        private final StreamMonitor monitor;

        Stream(Watch watch, EventWriter out, WatchRequest wanted, StreamMonitor monitor) {
            this.watch = watch;
            this.out = out;
            this.wanted = wanted;
            this.monitor = monitor;
        }

        /** Sends the existing keys. Returns false if the stream ended early. */
        boolean items(RangeQuery all, RangePage first) throws IOException {
            RangePage page = first;
            while (true) {
                for (StoredValue item : page.items()) {
                    out.event("item", OptionalLong.empty(), json -> KvJson.entry(json, item));
                }
                if (!page.more()) {
                    break;
                }
                if (!monitor.isAllowed()) {
                    monitor.revoked();
                    return false;
                }
                if (hub.isClosed()) {
                    end(new WatchEnd.Goodbye(WatchEnd.Reason.SHUTDOWN), 0);
                    return false;
                }
                try {
                    page = queries.range(all.at(first.revision()).after(page.last().orElseThrow()));
                } catch (RevisionCompactedException e) {
                    end(new WatchEnd.Compacted(e.compactRevision()), 0);
                    return false;
                }
            }
            long revision = first.revision();
            out.event("synced", OptionalLong.of(revision), json -> json.writeNumberProperty("revision", revision));
            out.flush();
            return true;
        }

        void follow(long before) throws IOException, InterruptedException {
            long sent = before;
            boolean pending = false;
            while (true) {
                WatchResult signal = watch.next(monitor.waitNanos());
                if (!monitor.isAllowed()) {
                    monitor.revoked();
                    return;
                }
                switch (signal) {
                    case WatchResult.Changed(KvQueries.RevisionChanges revision) -> {
                        ChangeJson.write(out, revision, wanted.previous());
                        sent = revision.complete() ? revision.revision() : sent;
                        pending = true;
                    }
                    case WatchResult.Ended(WatchEnd end) -> {
                        end(end, sent);
                        return;
                    }
                    case WatchResult.Quiet quiet -> sent = Math.max(sent, watch.through());
                }
                if (pending && !watch.hasNext()) {
                    out.flush();
                    pending = false;
                }
                if (monitor.mustEnd(sent)) {
                    return;
                }
            }
        }

        private void end(WatchEnd end, long sent) throws IOException {
            switch (end) {
                case WatchEnd.Compacted(long compactRevision) -> out.event("compacted", OptionalLong.empty(), json ->
                        json.writeNumberProperty("compactRevision", compactRevision));
                case WatchEnd.Lagging lagging -> out.event("lagging", OptionalLong.empty(), json ->
                        json.writeNumberProperty("revision", sent));
                case WatchEnd.Goodbye(WatchEnd.Reason reason) -> monitor.goodbye(reason.word());
            }
            out.flush();
        }
    }
}
