package io.canvass.kv.server;

import java.util.Enumeration;
import java.util.regex.Pattern;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.service.ReadBarrier;
import jakarta.servlet.http.HttpServletRequest;

/** Refuses a request whose {@code Kv-Cluster-Id} names another cluster, where its revisions and IDs meant something else. */
final class ExpectedCluster {
    private static final Pattern ID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private ExpectedCluster() {}

    /** @throws ProblemException 412 {@code cluster-changed}, 400 */
    static void require(HttpServletRequest request, ReadBarrier reads) {
        for (Enumeration<String> values = request.getHeaders(Replies.CLUSTER_ID); values.hasMoreElements(); ) {
            String expected = values.nextElement();
            if (!expected.equalsIgnoreCase(reads.view().clusterId())) {
                throw refusal(expected);
            }
        }
    }

    /** The detail omits this cluster's ID, which only authenticated callers may learn. */
    private static ProblemException refusal(String expected) {
        if (!ID.matcher(expected).matches()) {
            return QueryParameters.invalid("The header " + Replies.CLUSTER_ID + " is '" + Excerpt.of(expected)
                    + "'. Send the value of that header in an earlier response.");
        }
        return Problem.of(ProblemType.CLUSTER_CHANGED, "The request is for cluster " + expected + ", but this node belongs to another"
                        + " one. The cluster was replaced, restored or recovered, so earlier revisions, leases and locks are void.")
                .asException();
    }
}
