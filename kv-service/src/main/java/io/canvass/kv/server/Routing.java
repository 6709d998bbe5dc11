package io.canvass.kv.server;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RawPath;
import io.canvass.kv.node.replication.Replication.ClusterView;
import io.canvass.kv.node.service.ReadBarrier;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

/**
 * Applies the {@code Kv-Routing} header to a write that reaches a follower. {@code forward}, the default, forwards it to the
 * leader. {@code redirect} returns 307, and {@code local} returns 421. The header is checked only on arrival: if the node
 * loses leadership later, the write is forwarded.
 */
final class Routing {
    static final String HEADER = "Kv-Routing";

    private Routing() {}

    /**
     * Returns true if this node should handle the request, or false after sending a redirect.
     *
     * @throws ProblemException 421 {@code not-leader}, 503 {@code no-quorum}, 400
     */
    static boolean takes(HttpServletRequest request, HttpServletResponse response, ReadBarrier reads) {
        String asked = request.getHeader(HEADER);
        if (asked == null || isRead(request.getMethod())) {
            return true;
        }
        ClusterView view = reads.view();
        boolean leads = view.leaderId().equals(view.nodeId());
        return switch (asked) {
            case "forward" -> true;
            case "local" -> {
                if (leads) {
                    yield true;
                }
                throw elsewhere(view);
            }
            case "redirect" -> {
                if (leads) {
                    yield true;
                }
                redirect(request, response, view);
                yield false;
            }
            default -> throw QueryParameters.invalid("The header " + HEADER + " is '" + Excerpt.of(asked)
                    + "'. It must be forward, redirect or local.");
        };
    }

    private static boolean isRead(String method) {
        return method.equals("GET") || method.equals("HEAD") || method.equals("OPTIONS");
    }

    /** Uses 307, because 301 makes clients switch to GET and 308 is permanent (RFC 9110, section 15.4). */
    private static void redirect(HttpServletRequest request, HttpServletResponse response, ClusterView view) {
        if (view.leaderUrl().isEmpty()) {
            throw elsewhere(view);
        }
        String base = view.leaderUrl().endsWith("/")
                ? view.leaderUrl().substring(0, view.leaderUrl().length() - 1)
                : view.leaderUrl();
        String query = request.getQueryString();
        Replies.stamp(request, response, view);
        response.setStatus(HttpServletResponse.SC_TEMPORARY_REDIRECT);
        response.setHeader("Location", base + RawPath.of(request) + (query == null ? "" : "?" + query));
        response.setHeader("Cache-Control", "no-store");
        response.setContentLength(0);
    }

    private static ProblemException elsewhere(ClusterView view) {
        if (view.leaderId().isEmpty()) {
            return Problem.of(ProblemType.NO_QUORUM, view.nodeId() + " is not the leader and currently knows no leader. The"
                    + " write was not applied. Retry after a second, here or on another node.")
                    .asException();
        }
        String where = view.leaderUrl().isEmpty()
                ? "Its URL is not known here."
                : "Send it to " + view.leaderUrl() + ".";
        return Problem.of(ProblemType.NOT_LEADER, view.nodeId() + " is not the leader; " + view.leaderId() + " is. The write was"
                + " not applied. " + where + " Without the header " + HEADER + " it would have been forwarded.")
                .asException();
    }
}
