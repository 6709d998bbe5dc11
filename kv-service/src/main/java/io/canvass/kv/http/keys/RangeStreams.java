package io.canvass.kv.http.keys;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

import io.canvass.kv.http.error.ProblemReplies;
import io.canvass.kv.http.error.ProblemResolver;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.json.NdjsonFormats;
import io.canvass.kv.http.request.LongWork;
import io.canvass.kv.http.request.OpenStreams;
import io.canvass.kv.http.request.RequestIds;
import io.canvass.kv.node.service.RangeScans;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * Streams a range of any size as NDJSON. It reads page by page at one revision, so memory is constant and writes continue. A
 * client that reads nothing for {@code server.tomcat.connection-timeout} is disconnected. The last line is a trailer or an
 * error. A stream with neither was cut off.
 */
@Component
final class RangeStreams {
    private static final Logger log = LoggerFactory.getLogger(RangeStreams.class);

    private final RangeScans scans;
    private final ProblemResolver problems;
    private final ProblemReplies replies;
    private final OpenStreams streams;

    RangeStreams(RangeScans scans, ProblemResolver problems, ProblemReplies replies, OpenStreams streams) {
        this.scans = scans;
        this.problems = problems;
        this.replies = replies;
        this.streams = streams;
    }

    /**
     * Sends the whole range.
     *
     * @param first the query for the first page
     * @param headers sets the headers that depend on the revision
     * @throws Refusal before anything is sent, if the scan or its first page is refused
     * @throws IOException if the client disconnects
     */
    void send(
            RangeQuery first,
            NdjsonFormats.Lines lines,
            LongConsumer headers,
            HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        try (RangeScans.Scan scan = scans.begin();
                OpenStreams.Registration _ = streams.enter(request)) {
            Sent sent = begin(scan.page(first), lines, headers, request, response);
            if (!isHead(request)) {
                sendRest(scan, first.at(sent.revision()), sent, lines, request, response.getOutputStream());
            }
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

    private static Sent begin(
            KvQueries.RangePage page,
            NdjsonFormats.Lines lines,
            LongConsumer headers,
            HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        headers.accept(page.revision());
        response.setContentType(NdjsonFormats.MEDIA_TYPE);
        response.setHeader("X-Content-Type-Options", "nosniff");
        if (isHead(request)) {
            return new Sent(page.revision(), 0, Optional.empty());
        }
        response.getOutputStream().write(lines.first(page.revision()));
        return sendPage(page, 0, lines, response.getOutputStream());
    }

    private void sendRest(
            RangeScans.Scan scan, RangeQuery query, Sent begun, NdjsonFormats.Lines lines, HttpServletRequest request, OutputStream out)
            throws IOException {
        Sent sent = begun;
        while (sent.last().isPresent()) {
            try {
                LongWork.yieldCarrier();
                sent = sendPage(scan.page(query.after(sent.last().get())), sent.count(), lines, out);
            } catch (RuntimeException e) {
                breakOff(e, request, out);
                return;
            }
        }
        out.write(lines.last(sent.revision(), sent.count()));
    }

    private static Sent sendPage(KvQueries.RangePage page, long before, NdjsonFormats.Lines lines, OutputStream out)
            throws IOException {
        List<StoredValue> items = page.items().stream().filter(lines::includes).toList();
        for (StoredValue item : items) {
            KvJson.write(out, json -> lines.item(json, item));
        }
        // Flushing detects a disconnected client, even if the page was small.
        out.flush();
        return new Sent(page.revision(), before + items.size(), page.more() ? page.last() : Optional.empty());
    }

    private void breakOff(RuntimeException failure, HttpServletRequest request, OutputStream out) throws IOException {
        log.debug("Request {}: the stream was aborted", RequestIds.of(request), failure);
        out.write(replies.errorLine(request, problems.problemOf(request, failure)));
    }
}
