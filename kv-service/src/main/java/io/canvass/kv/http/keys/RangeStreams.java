package io.canvass.kv.http.keys;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.LongConsumer;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.http.error.ProblemReplies;
import io.canvass.kv.http.error.ProblemResolver;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.json.NdjsonFormats;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.LongWork;
import io.canvass.kv.http.request.OpenStreams;
import io.canvass.kv.http.request.RequestIds;
import io.canvass.kv.service.GuardedQueries;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.RangeQuery;
import io.canvass.kv.store.StoredValue;
import io.canvass.raft.core.Bytes;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.stereotype.Component;

/**
 * Streams a range of any size as NDJSON. It reads page by page at one revision, so memory is constant and writes continue. A
 * client that reads nothing for {@code server.tomcat.connection-timeout} is disconnected. The last line is a trailer or an
 * error. A stream with neither was cut off.
 */
@Component
final class RangeStreams implements ApplicationListener<ContextClosedEvent> {
    private static final String MAX_OPEN_PROPERTY = "kv.stream.max-open";
    private static final Logger log = LoggerFactory.getLogger(RangeStreams.class);

    private final GuardedQueries reader;
    private final ProblemResolver problems;
    private final ProblemReplies replies;
    private final int maxOpen;
    private final OpenStreams streams;
    private final Semaphore free;
    private volatile boolean closing;

    RangeStreams(
            GuardedQueries reader,
            ProblemResolver problems,
            ProblemReplies replies,
            KvProperties settings,
            OpenStreams streams,
            ObjectProvider<MeterRegistry> registry) {
        this.streams = streams;
        this.reader = reader;
        this.problems = problems;
        this.replies = replies;
        this.maxOpen = settings.stream().maxOpen();
        free = new Semaphore(maxOpen);
        registry.ifAvailable(meters -> Gauge.builder("kv.stream.open", this, RangeStreams::open)
                .description("Ranges and exports that are being streamed")
                .register(meters));
    }

    /** Runs before the web server waits for requests in progress. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        close();
    }

    /** Rejects new streams. Open streams end with an error line after their current page. */
    void close() {
        closing = true;
    }

    int open() {
        return maxOpen - free.availablePermits();
    }

    /**
     * Sends the whole range.
     *
     * @param first the query for the first page
     * @param headers sets the headers that depend on the revision
     * @throws ProblemException before anything is sent: 503 {@code overloaded} or {@code draining}, or an error from the
     *     first page
     * @throws IOException if the client disconnects
     */
    void send(
            RangeQuery first,
            NdjsonFormats.Lines lines,
            LongConsumer headers,
            HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        if (!free.tryAcquire()) {
            throw tooMany();
        }
        try (OpenStreams.Registration _ = streams.enter(request)) {
            requireNotClosing();
            Sent sent = begin(first, lines, headers, request, response);
            if (!isHead(request)) {
                sendRest(first.at(sent.revision()), sent, lines, request, response.getOutputStream());
            }
        } finally {
            free.release();
        }
    }

    /**
     * How far a stream has got. It has no page, so that only the page being sent is in memory.
     *
     * @param last the key after which the next page begins; empty at the end
     */
    private record Sent(long revision, long count, Optional<Bytes> last) {}

    /** Tomcat would drop the body for HEAD, but the whole range would still be read. */
    private static boolean isHead(HttpServletRequest request) {
        return request.getMethod().equals("HEAD");
    }

    private Sent begin(
            RangeQuery first, NdjsonFormats.Lines lines, LongConsumer headers, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        KvQueries.RangePage page = reader.range(first);
        headers.accept(page.revision());
        response.setContentType(NdjsonFormats.MEDIA_TYPE);
        response.setHeader("X-Content-Type-Options", "nosniff");
        if (isHead(request)) {
            return new Sent(page.revision(), 0, Optional.empty());
        }
        response.getOutputStream().write(lines.first(page.revision()));
        return sendPage(page, 0, lines, response.getOutputStream());
    }

    private void sendRest(RangeQuery query, Sent begun, NdjsonFormats.Lines lines, HttpServletRequest request, OutputStream out)
            throws IOException {
        Sent sent = begun;
        while (sent.last().isPresent()) {
            try {
                requireNotClosing();
                LongWork.yieldCarrier();
                sent = sendPage(reader.range(query.after(sent.last().get())), sent.count(), lines, out);
            } catch (RuntimeException e) {
                breakOff(e, request, out);
                return;
            }
        }
        out.write(lines.last(sent.revision(), sent.count()));
    }

    private static Sent sendPage(KvQueries.RangePage page, long before, NdjsonFormats.Lines lines, OutputStream out)
            throws IOException {
        for (StoredValue item : page.items()) {
            KvJson.write(out, json -> lines.item(json, item));
        }
        // Flushing detects a disconnected client, even if the page was small.
        out.flush();
        return new Sent(page.revision(), before + page.items().size(), page.more() ? page.last() : Optional.empty());
    }

    private void breakOff(RuntimeException failure, HttpServletRequest request, OutputStream out) throws IOException {
        log.debug("Request {}: the stream was aborted", RequestIds.of(request), failure);
        out.write(replies.errorLine(request, problems.problemOf(request, failure)));
    }

    private void requireNotClosing() {
        if (closing) {
            throw Problem.of(ProblemType.DRAINING, "This node is stopping, so the response is incomplete. Send the request to"
                    + " another node.").asException();
        }
    }

    private ProblemException tooMany() {
        return Problem.of(ProblemType.OVERLOADED, maxOpen + " ranges are being streamed from this node, which is the limit ("
                        + MAX_OPEN_PROPERTY + "). Nothing was read. Retry later, use another node, or read in pages.")
                .withMembers(json -> {
                    json.writeNumberProperty("limit", maxOpen);
                    json.writeStringProperty("property", MAX_OPEN_PROPERTY);
                })
                .ofLimit(MAX_OPEN_PROPERTY)
                .asException();
    }
}
