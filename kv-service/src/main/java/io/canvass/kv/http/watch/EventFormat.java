package io.canvass.kv.http.watch;

import java.util.Collections;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.RequestHeaders;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.MediaType;

/** The wire format of an event stream. */
public enum EventFormat {
    /** Server-sent events, for a browser's {@code EventSource}. */
    SSE("text/event-stream"),
    /** One JSON object per line. Its first member is the event type. */
    NDJSON("application/x-ndjson");

    private final String mediaType;

    EventFormat(String mediaType) {
        this.mediaType = mediaType;
    }

    String mediaType() {
        return mediaType;
    }

    /**
     * Chooses the format from {@code Accept}. The default is server-sent events.
     *
     * @throws ProblemException 406 if the header excludes both formats, 400 if it is malformed
     */
    public static EventFormat of(HttpServletRequest request) {
        String accept = String.join(",", Collections.list(request.getHeaders("Accept")));
        if (accept.replace(",", "").isBlank()) {
            return SSE;
        }
        double sse = RequestHeaders.quality(accept, MediaType.TEXT_EVENT_STREAM);
        double ndjson = RequestHeaders.quality(accept, MediaType.APPLICATION_NDJSON);
        if (sse == 0 && ndjson == 0) {
            throw Problem.of(ProblemType.NOT_ACCEPTABLE, "This URL serves " + SSE.mediaType + " and " + NDJSON.mediaType
                    + ", which 'Accept: " + Excerpt.of(accept) + "' excludes. Nothing was sent. Accept one of them or"
                    + " */*.").asException();
        }
        return ndjson > sse ? NDJSON : SSE;
    }
}
