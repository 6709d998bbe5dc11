package io.canvass.kv.http.request;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import jakarta.servlet.http.HttpServletRequest;

/**
 * Detects uploads that the client has altered: {@code curl -F} wraps a file in a form, and {@code curl -d @FILE} removes its
 * line ends. {@code Content-Type} alone is not enough, because {@code curl --data-binary} labels an unchanged file as a form.
 */
public final class UploadChecks {
    /** Advice for error messages. */
    public static final String KEEP_LINES = "curl -d @FILE removes line ends; --data-binary @FILE keeps them.";

    private static final String FORM = "multipart/form-data";
    private static final String BOUNDARY = "boundary=";
    /** The longest boundary (RFC 2046, section 5.1.1), plus its two leading dashes. */
    private static final int MAX_BOUNDARY_CHARS = 72;
    /** The first bytes of gzip, Zstandard, xz, bzip2 and zip files. */
    private static final List<String> COMPRESSED = List.of("1f8b", "28b52ffd", "fd377a58", "425a68", "504b0304");

    private UploadChecks() {}

    /**
     * Rejects a file that is wrapped in a multipart form.
     *
     * @param start the body, or its first bytes
     * @throws ProblemException 415 {@code unsupported-media-type}
     */
    public static void requireNoForm(HttpServletRequest request, byte[] start) {
        String type = request.getContentType();
        if (type == null || !type.toLowerCase(Locale.ROOT).startsWith(FORM)) {
            return;
        }
        int at = type.toLowerCase(Locale.ROOT).indexOf(BOUNDARY);
        String named = at < 0 ? "" : type.substring(at + BOUNDARY.length()).split(";", 2)[0].replace("\"", "").strip();
        String first = new String(start, 0, Math.min(start.length, MAX_BOUNDARY_CHARS), StandardCharsets.ISO_8859_1);
        if (!named.isEmpty() && first.startsWith("--" + named)) {
            throw Problem.of(ProblemType.UNSUPPORTED_MEDIA_TYPE, "The body is a form (" + FORM + ") that wraps the file, as"
                    + " curl -F sends it. Nothing was done. Send the file itself. With curl, use --data-binary @FILE"
                    + " instead of -F.")
                    .asException();
        }
    }

    /** Whether these are the first bytes of a compressed file. */
    public static boolean isCompressed(byte[] start) {
        return COMPRESSED.stream().anyMatch(HexFormat.of().formatHex(start)::startsWith);
    }
}
