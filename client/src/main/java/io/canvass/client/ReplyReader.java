package io.canvass.client;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the HTTP/1.1 responses of one connection (RFC 9112). Not thread-safe. */
final class ReplyReader {
    /** The limit of the JDK's HTTP client. */
    static final int MAX_HEADER_BYTES = 384 << 10;

    private static final int BUFFER_BYTES = 8 << 10;
    private static final String VERSION = "HTTP/1.";
    private static final int STATUS_AT = "HTTP/1.1 ".length();

    private final InputStream in;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int limit;
    private int headerBytes;
    private boolean persistent;
    private Arrival arrival = new Arrival();

    ReplyReader(InputStream in) {
        this.in = in;
    }

    /** Blocks until the whole response has arrived, or its headers if {@link Arrival#begin} declines the body. */
    Reply read(Arrival progress) throws IOException {
        arrival = progress;
        headerBytes = 0;
        int status;
        HttpHeaders headers;
        do {
            status = status();
            headers = headers();
        } while (status < 200);
        for (String options : headers.allValues("Connection")) {
            persistent &= !options.toLowerCase(Locale.ROOT).contains("close");
        }
        boolean wanted = arrival.begin(status, headers);
        persistent &= wanted;
        return new Reply(status, headers, !wanted || status == 204 || status == 304 ? new byte[0] : body(headers));
    }

    /** Blocks until the headers have arrived. The body is read as it comes. */
    WatchStream.Response stream() throws IOException {
        int status;
        HttpHeaders headers;
        do {
            status = status();
            headers = headers();
        } while (status < 200);
        boolean chunked = headers.firstValue("Transfer-Encoding").isPresent();
        Optional<String> declared = headers.firstValue("Content-Length");
        long length = chunked ? 0 : declared.isPresent() ? number(declared.get(), 10) : Long.MAX_VALUE;
        return new WatchStream.Response(status, headers, new InputStream() {
            private long left = length;
            private boolean moreChunks = chunked;
            private boolean inChunk;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] target, int offset, int wanted) throws IOException {
                if (left == 0 && moreChunks) {
                    if (inChunk && !line().isEmpty()) {
                        throw new ProtocolException("A chunk of the response is longer than announced");
                    }
                    left = chunkSize();
                    inChunk = true;
                    moreChunks = left > 0;
                }
                if (left == 0 || !hasInput()) {
                    return -1;
                }
                int taken = (int) Math.min(left, Math.min(wanted, limit - position));
                System.arraycopy(buffer, position, target, offset, taken);
                position += taken;
                left -= taken;
                return taken;
            }
        });
    }

    /** Whether another request may follow the response that was just read. */
    boolean isReusable() {
        return persistent && position == limit;
    }

    private int status() throws IOException {
        requireInput();
        // Another protocol may never end its first line.
        String line = buffer[position] == 'H' ? line() : "";
        if (!line.startsWith(VERSION) || line.length() < STATUS_AT + 3) {
            throw new ProtocolException("The response has no HTTP/1.1 status line");
        }
        persistent = line.charAt(VERSION.length()) != '0';
        return number(line.substring(STATUS_AT, STATUS_AT + 3), 10);
    }

    private HttpHeaders headers() throws IOException {
        Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        List<String> values = new ArrayList<>();
        for (String line = line(); !line.isEmpty(); line = line()) {
            int colon = line.indexOf(':');
            if (line.charAt(0) <= ' ' && !values.isEmpty()) {
                values.add(values.remove(values.size() - 1) + ' ' + line.trim());
            } else if (line.charAt(0) > ' ' && colon > 0) {
                values = headers.computeIfAbsent(line.substring(0, colon).trim(), name -> new ArrayList<>(1));
                values.add(line.substring(colon + 1));
            } else {
                throw new ProtocolException("The response has a malformed header");
            }
        }
        return HttpHeaders.of(headers, (name, value) -> true);
    }

    private byte[] body(HttpHeaders headers) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        Optional<String> coding = headers.firstValue("Transfer-Encoding");
        List<String> lengths = headers.allValues("Content-Length");
        if (coding.isPresent()) {
            if (!coding.get().equalsIgnoreCase("chunked")) {
                throw new ProtocolException("The response has an unknown transfer coding");
            }
            copyChunks(body);
        } else if (!lengths.isEmpty()) {
            if (!lengths.stream().allMatch(lengths.get(0)::equals)) {
                throw new ProtocolException("The response has two lengths");
            }
            copy(number(lengths.get(0), 10), body);
        } else {
            persistent = false;
            while (hasInput()) {
                copy(limit - position, body);
            }
        }
        return body.toByteArray();
    }

    private void copyChunks(ByteArrayOutputStream body) throws IOException {
        for (int size = chunkSize(); size > 0; size = chunkSize()) {
            copy(size, body);
            if (!line().isEmpty()) {
                throw new ProtocolException("A chunk of the response is longer than announced");
            }
        }
        HttpHeaders unusedTrailers = headers();
    }

    private int chunkSize() throws IOException {
        headerBytes = 0;
        return number(line().split(";", 2)[0].trim(), 16);
    }

    private static int number(String text, int radix) throws ProtocolException {
        try {
            int number = Integer.parseInt(text, radix);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a negative number.
        }
        throw new ProtocolException("The response has a malformed status or length");
    }

    /** Memory grows with the bytes that arrive, not with the announced length. */
    private void copy(int length, ByteArrayOutputStream body) throws IOException {
        int missing = length;
        while (missing > 0) {
            requireInput();
            int taken = Math.min(missing, limit - position);
            body.write(buffer, position, taken);
            position += taken;
            missing -= taken;
        }
    }

    private String line() throws IOException {
        String line = "";
        do {
            requireInput();
            int start = position;
            while (position < limit && buffer[position] != '\n') {
                position++;
            }
            headerBytes += position - start;
            if (headerBytes >= MAX_HEADER_BYTES) {
                throw new ProtocolException("The response has more than " + MAX_HEADER_BYTES + " bytes of headers");
            }
            line = line.concat(new String(buffer, start, position - start, StandardCharsets.ISO_8859_1));
        } while (position == limit);
        position++;
        headerBytes++;
        return line.endsWith("\r") ? line.substring(0, line.length() - 1) : line;
    }

    private void requireInput() throws IOException {
        if (!hasInput()) {
            throw new EOFException("The connection was closed before the response was complete");
        }
    }

    private boolean hasInput() throws IOException {
        if (position == limit) {
            int read = in.read(buffer);
            if (read < 0) {
                return false;
            }
            position = 0;
            limit = read;
            arrival.add(read);
        }
        return true;
    }
}
