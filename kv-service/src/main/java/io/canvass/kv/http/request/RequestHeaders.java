package io.canvass.kv.http.request;

import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.node.service.ReadBarrier;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.InvalidMediaTypeException;
import org.springframework.http.MediaType;

/** Parses and validates request headers. {@link ETagCondition} handles the conditional ones. */
public final class RequestHeaders {
    public static final String CLUSTER_ID = "Kv-Cluster-Id";

    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private RequestHeaders() {}

    /**
     * Requires a JSON or NDJSON body. This also blocks cross-site forms, which cannot send these types.
     *
     * @throws ProblemException 415 {@code unsupported-media-type}; 400 if JSON is required and the header is malformed
     */
    public static void requireContentType(HttpServletRequest request, MediaType required) {
        String type = request.getContentType();
        boolean json = required.equals(MediaType.APPLICATION_JSON);
        try {
            if (type != null && required.isCompatibleWith(MediaType.parseMediaType(type))) {
                return;
            }
        } catch (InvalidMediaTypeException e) {
            if (json) {
                throw QueryParameters.invalid(
                        "The header Content-Type is '" + Excerpt.of(String.valueOf(type)) + "', which is not a media type.");
            }
        }
        String found = type == null ? "no Content-Type" : "the Content-Type '" + Excerpt.of(type) + "'";
        throw Problem.of(ProblemType.UNSUPPORTED_MEDIA_TYPE, "The body has " + found + ", but must be " + required
                        + ". Nothing was done. With curl, add -H 'Content-Type: " + required + (json ? "'." : "' --data-binary @FILE."))
                .withHeader("Accept", required.toString())
                .asException();
    }

    /**
     * Rejects a read whose {@code Accept} header excludes the served media type (RFC 9110, section 12.5.1). Writes skip this
     * check, because they should not fail over the format of their response.
     *
     * @throws ProblemException 406 {@code not-acceptable}, 400 {@code invalid-request} if the header is malformed
     */
    public static void requireAccepts(HttpServletRequest request, String served, String advice) {
        String first = request.getHeader("Accept");
        if (first == null || first.equals("*/*")) {
            return;
        }
        String accept = String.join(",", Collections.list(request.getHeaders("Accept")));
        double quality = accept.isBlank() ? 1 : quality(accept, MediaType.valueOf(served));
        if (quality == 0) {
            throw Problem.of(ProblemType.NOT_ACCEPTABLE, "This URL serves " + served + ", which 'Accept: "
                    + Excerpt.of(accept)
                    + "' excludes. Nothing was read. " + advice).asException();
        }
    }

    /** Whether {@code Accept} ranks {@code wanted} above {@code otherwise}. */
    public static boolean prefers(HttpServletRequest request, String wanted, String otherwise) {
        String first = request.getHeader("Accept");
        if (first == null || first.equals("*/*")) {
            return false;
        }
        String accept = String.join(",", Collections.list(request.getHeaders("Accept")));
        return !accept.isBlank()
                && quality(accept, MediaType.valueOf(wanted)) > quality(accept, MediaType.valueOf(otherwise));
    }

    /** The weight of the most specific range that includes the type; 0 if none does. */
    public static double quality(String accept, MediaType served) {
        List<MediaType> ranges;
        try {
            ranges = MediaType.parseMediaTypes(accept);
        } catch (InvalidMediaTypeException e) {
            throw QueryParameters.invalid("The header Accept is '" + Excerpt.of(accept)
                    + "', which is not a list of media ranges.");
        }
        double quality = 0;
        int best = -1;
        for (MediaType range : ranges) {
            int specificity = range.isWildcardType() ? 0 : range.isWildcardSubtype() ? 1 : 2;
            if (range.includes(served) && specificity > best) {
                best = specificity;
                quality = range.getQualityValue();
            }
        }
        return quality;
    }

    /**
     * Whether {@code Prefer: return=minimal} was sent. As RFC 7240 requires, unknown preferences are ignored and the first
     * {@code return} wins.
     */
    public static boolean prefersMinimal(HttpServletRequest request) {
        return request.getHeader("Prefer") != null && preferences(request, "return").findFirst().orElse("").equals("minimal");
    }

    /** Returns the values of one preference in the {@code Prefer} headers, in order and in lower case. */
    public static Stream<String> preferences(HttpServletRequest request, String name) {
        return Stream.of(String.join(",", Collections.list(request.getHeaders("Prefer"))).split(",", -1))
                .map(preference -> preference.split(";", 2)[0].replaceAll("[ \t\"]", "").toLowerCase(Locale.ROOT))
                .filter(preference -> preference.startsWith(name + "="))
                .map(preference -> preference.substring(name.length() + 1));
    }

    /**
     * Rejects {@code Content-Range} and {@code Content-Encoding}. Ignoring them would store the wrong value.
     *
     * @throws ProblemException 400 {@code invalid-request}, 415 {@code unsupported-media-type}
     */
    public static void requirePlainBody(HttpServletRequest request) {
        if (request.getHeader("Content-Range") != null) {
            // RFC 9110, section 14.4: a part must not be stored as if it were the whole.
            throw QueryParameters.invalid("The header Content-Range asks for a partial write, which is not supported."
                    + " Send the whole value.");
        }
        if (request.getHeader("Content-Encoding") == null) {
            return;
        }
        String coding = String.join(",", Collections.list(request.getHeaders("Content-Encoding")));
        if (!coding.strip().equalsIgnoreCase("identity")) {
            throw Problem.of(ProblemType.UNSUPPORTED_MEDIA_TYPE, "The value is sent with 'Content-Encoding: "
                            + Excerpt.of(coding) + "', which is not supported. Nothing was written. Send it without a"
                            + " Content-Encoding.")
                    .withHeader("Accept-Encoding", "identity")
                    .asException();
        }
    }

    /**
     * Refuses a request whose {@code Kv-Cluster-Id} names another cluster, where its revisions and IDs meant something else.
     *
     * @throws ProblemException 412 {@code cluster-changed}, 400
     */
    public static void requireCluster(HttpServletRequest request, ReadBarrier reads) {
        for (Enumeration<String> values = request.getHeaders(CLUSTER_ID); values.hasMoreElements(); ) {
            String expected = values.nextElement();
            if (!expected.equalsIgnoreCase(reads.view().clusterId())) {
                throw otherCluster(expected);
            }
        }
    }

    /** The detail omits this cluster's ID, which only authenticated callers may learn. */
    private static ProblemException otherCluster(String expected) {
        if (!UUID_TEXT.matcher(expected).matches()) {
            return QueryParameters.invalid("The header " + CLUSTER_ID + " is '" + Excerpt.of(expected)
                    + "'. Send the value of that header in an earlier response.");
        }
        return Problem.of(ProblemType.CLUSTER_CHANGED, "The request is for cluster " + expected + ", but this node belongs to another"
                        + " one. The cluster was replaced, restored or recovered, so earlier revisions, leases and locks are void.")
                .asException();
    }
}
