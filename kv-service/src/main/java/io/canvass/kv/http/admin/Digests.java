package io.canvass.kv.http.admin;

import java.security.MessageDigest;
import java.util.Base64;
import java.util.Collections;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;

/** Handles the {@code Repr-Digest} header (RFC 9530). Only sha-256 is supported. */
final class Digests {
    static final String HEADER = "Repr-Digest";

    private static final Pattern SHA_256 = Pattern.compile("(?:^|,)[ \t]*sha-256=:([A-Za-z0-9+/=]*):["
            + " \t]*(?:;[^,]*)?(?=,|$)");

    private static final Pattern UNWANTED = Pattern.compile("(?:^|,)[ \t]*sha-256=0[ \t]*(?=[,;]|$)");

    private Digests() {}

    /** False if the request gives SHA-256 the weight 0, which means "not acceptable". */
    static boolean isWanted(HttpServletRequest request) {
        return !UNWANTED.matcher(String.join(",", Collections.list(request.getHeaders("Want-" + HEADER)))).find();
    }

    static String format(Bytes sha256) {
        return "sha-256=:" + Base64.getEncoder().encodeToString(sha256.array()) + ":";
    }

    /**
     * Whether the request's SHA-256 digest is absent or equal to this one. Other algorithms are ignored.
     *
     * @throws ProblemException 400 {@code invalid-request} if the header is malformed
     */
    static boolean matches(HttpServletRequest request, Bytes sha256) {
        String announced = String.join(",", Collections.list(request.getHeaders(HEADER)));
        Matcher found = SHA_256.matcher(announced);
        if (!found.find()) {
            if (announced.contains("sha-256")) {
                throw malformed(announced);
            }
            return true;
        }
        try {
            return MessageDigest.isEqual(Base64.getDecoder().decode(found.group(1)), sha256.array());
        } catch (IllegalArgumentException e) {
            throw malformed(announced);
        }
    }

    private static ProblemException malformed(String announced) {
        return QueryParameters.invalid("The header " + HEADER + " is '" + Excerpt.of(announced)
                + "', which is malformed. Use 'sha-256=:DIGEST:', where DIGEST is the SHA-256 hash in Base64.");
    }
}
