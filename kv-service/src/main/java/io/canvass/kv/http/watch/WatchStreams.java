package io.canvass.kv.http.watch;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.Parking;
import io.canvass.kv.service.GuardedQueries;
import io.canvass.kv.service.ReadBarrier;
import io.canvass.kv.service.ReadOptions;
import io.canvass.kv.service.streams.KeyWatch;
import io.canvass.kv.service.streams.StreamEvents;
import io.canvass.kv.service.streams.Watches;
import io.canvass.kv.store.model.Right;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;

/** {@code GET /v1/watch}: streams this node's applied changes. */
@Component
final class WatchStreams implements Endpoints {
    private final Watches watches;
    private final ReadBarrier reads;
    private final GuardedQueries queries;
    private final EventStreams streams;
    private final ReadOptions plain;

    WatchStreams(Watches watches, ReadBarrier reads, GuardedQueries queries, EventStreams streams, KvProperties settings) {
        this.watches = watches;
        this.reads = reads;
        this.queries = queries;
        this.streams = streams;
        this.plain = ReadOptions.local(settings);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of("/v1/watch", "GET", Access.to(Right.READ), this::watch));
    }

    private void watch(HttpServletRequest request, HttpServletResponse response) throws IOException {
        EventFormat format = EventFormat.of(request);
        WatchRequest asked = WatchRequest.of(request, streams, plain);
        KeyWatch wanted = asked.watch();
        watches.requireAllowed(wanted);

        Parking.after(request, reads.fresh(asked.options()), freshness -> {
            Replies.stamp(request, response, reads.view());
            Replies.label(response, freshness, queries.revision());
            Watches.Opened<StreamEvents.OfKeys> opened = watches.open(wanted);
            OptionalLong id = wanted.initial() ? OptionalLong.empty() : OptionalLong.of(opened.from() - 1);
            streams.send(opened, new KeyEvents(response, format, wanted.previous()), id, request);
        });
    }
}
