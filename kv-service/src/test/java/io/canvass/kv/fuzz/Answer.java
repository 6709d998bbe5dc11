package io.canvass.kv.fuzz;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP response, parsed strictly according to RFC 9112.
 *
 * @param headers complete header lines
 * @param body the body received, up to one megabyte
 */
record Answer(int status, List<String> headers, String body, boolean wasCut) {
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.1 ([1-5][0-9][0-9]) ?[\\x20-\\x7e]*");
    private static final Pattern HEADER = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+:[\\t\\x20-\\x7e\\x80-\\xff]*");
    private static final int MAX_LINE = 64 * 1024;
    private static final int KEPT_BYTES = 1 << 20;

    /** The response is not valid HTTP/1.1. */
    static final class MalformedException extends IOException {
        private static final long serialVersionUID = 1;

        MalformedException(String message) {
            super(message);
        }
    }

    /** The time limit for reading has passed. */
    static final class CutException extends IOException {
        private static final long serialVersionUID = 1;
    }

    /**
     * Reads the next response. Returns empty if the connection closed before it began.
     *
     * @throws CutException if the headers did not arrive in time
     */
    static Optional<Answer> read(InputStream in, String method) throws IOException {
        int first = in.read();
        if (first < 0) {
            return Optional.empty();
        }
        String line = (char) first + line(in);
        Matcher matcher = STATUS_LINE.matcher(line);
        if (!matcher.matches()) {
            throw new MalformedException("Invalid status line: " + line);
        }
        int status = Integer.parseInt(matcher.group(1));
        List<String> headers = new ArrayList<>();
        for (String header = line(in); !header.isEmpty(); header = line(in)) {
            if (!HEADER.matcher(header).matches()) {
                throw new MalformedException("Invalid header: " + header);
            }
            headers.add(header);
        }
        Answer head = new Answer(status, headers, "", false);
        if (status / 100 == 1) {
            return read(in, method);
        }
        return Optional.of(method.equals("HEAD") || status == 204 || status == 304 ? head : head.withBody(in));
    }

    Optional<String> header(String name) {
        String start = name.toLowerCase(Locale.ROOT) + ":";
        return headers.stream()
                .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(start))
                .map(line -> line.substring(start.length()).strip())
                .findFirst();
    }

    boolean endsConnection() {
        return wasCut || header("Connection").filter(value -> value.equalsIgnoreCase("close")).isPresent();
    }

    private Answer withBody(InputStream in) throws IOException {
        long lengths = headers.stream().filter(line -> line.regionMatches(true, 0, "content-length:", 0, 15)).count();
        Optional<String> coding = header("Transfer-Encoding");
        if (lengths > 1 || (lengths == 1 && coding.isPresent())) {
            throw new MalformedException("The body length is declared twice: " + headers);
        }
        Body read = new Body();
        boolean cut = false;
        try {
            if (coding.isPresent()) {
                readChunks(in, read);
            } else if (lengths == 1) {
                read.take(in, Long.parseLong(header("Content-Length").orElseThrow()));
            } else {
                read.takeAll(in);
            }
        } catch (CutException e) {
            cut = true;
        }
        return new Answer(status, headers, read.text(), cut);
    }

    private static void readChunks(InputStream in, Body body) throws IOException {
        for (long size = chunkSize(in); size > 0; size = chunkSize(in)) {
            body.take(in, size);
            if (!line(in).isEmpty()) {
                throw new MalformedException("A chunk is longer than its declared size");
            }
        }
        if (!line(in).isEmpty()) {
            throw new MalformedException("Unexpected trailers");
        }
    }

    private static long chunkSize(InputStream in) throws IOException {
        String line = line(in);
        if (!line.matches("[0-9a-fA-F]{1,8}")) {
            throw new MalformedException("Invalid chunk size: " + line);
        }
        return Long.parseLong(line, 16);
    }

    /** Reads a line and strips the required CRLF. */
    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new EOFException("The connection closed during a response, after: " + line);
            }
            if (line.length() > MAX_LINE) {
                throw new MalformedException("Line too long: " + line.substring(0, 100));
            }
            line.append((char) c);
        }
        if (line.isEmpty() || line.charAt(line.length() - 1) != '\r') {
            throw new MalformedException("A line without CR: " + line);
        }
        return line.substring(0, line.length() - 1);
    }

    /** Keeps only the start of the body. */
    private static final class Body {
        private final ByteArrayOutputStream kept = new ByteArrayOutputStream();

        void take(InputStream in, long length) throws IOException {
            for (long i = 0; i < length; i++) {
                int b = in.read();
                if (b < 0) {
                    throw new EOFException("The body ended after " + i + " of " + length + " bytes");
                }
                keep(b);
            }
        }

        void takeAll(InputStream in) throws IOException {
            for (int b = in.read(); b >= 0; b = in.read()) {
                keep(b);
            }
        }

        private void keep(int b) {
            if (kept.size() < KEPT_BYTES) {
                kept.write(b);
            }
        }

        String text() {
            return kept.toString(StandardCharsets.UTF_8);
        }
    }
}
