package io.canvass.kv.http.request;

import java.time.Duration;

import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.node.service.DurationText;
import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpServletRequest;

/**
 * The time limit for receiving a body, or each line of an NDJSON body. Tomcat's own timeout limits only each pause,
 * so it does not stop a body that arrives very slowly.
 */
public final class BodyTime {
    static final String LIMIT_PROPERTY = "kv.request.body-timeout";

    /** Enough for 1.5 MiB at 27 kB/s. */
    private static final Duration DEFAULT = Duration.ofSeconds(60);

    private static final String ATTRIBUTE = BodyTime.class.getName();

    private BodyTime() {}

    /** Sets the limit for all later requests. */
    public static void bound(ServletContext context, Duration limit) {
        context.setAttribute(ATTRIBUTE, limit);
    }

    public static Duration of(HttpServletRequest request) {
        return request.getServletContext().getAttribute(ATTRIBUTE) instanceof Duration limit ? limit : DEFAULT;
    }

    /**
     * @param what names the slow part in the message
     * @param rest a sentence that states the consequence
     */
    static ProblemException exceeded(String what, Duration limit, String rest) {
        return Problem.of(ProblemType.REQUEST_TIMEOUT, what + " took longer to arrive than " + DurationText.format(limit) + ". " + rest
                        + " Send it faster or in parts, or raise " + LIMIT_PROPERTY + ".")
                .withMembers(json -> {
                    json.writeStringProperty("limit", DurationText.format(limit));
                    json.writeStringProperty("property", LIMIT_PROPERTY);
                })
                .ofLimit(LIMIT_PROPERTY)
                .asException();
    }

    /** The error response for a pause that exceeded Tomcat's timeout. */
    static ProblemException paused(String rest) {
        return Problem.of(ProblemType.REQUEST_TIMEOUT, "The client stopped sending before the whole body had arrived. " + rest
                        + " Send it again.")
                .asException();
    }
}
