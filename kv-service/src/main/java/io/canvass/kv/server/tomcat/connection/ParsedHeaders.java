package io.canvass.kv.server.tomcat.connection;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

import org.apache.coyote.Request;
import org.apache.coyote.http11.Constants;
import org.apache.tomcat.util.buf.ByteChunk;
import org.apache.tomcat.util.buf.MessageBytes;
import org.apache.tomcat.util.http.MimeHeaders;
import org.apache.tomcat.util.http.ServerCookies;

/**
 * Tomcat keeps the parts of a request as references into its input buffer, even after the request has ended. One such reference
 * keeps the whole buffer in memory.
 */
final class ParsedHeaders {
    private static final byte[] EMPTY = {};

    private static final Pattern LENGTH = Pattern.compile("\ncontent-length:", Pattern.CASE_INSENSITIVE);

    private ParsedHeaders() {}

    /**
     * Whether a line ends without a carriage return (RFC 9112, 2.2). Tomcat accepts that, and has no setting for it.
     *
     * @param input the input buffer, whose position is the end of the headers
     */
    static boolean haveBareLineFeed(ByteBuffer input) {
        boolean begun = false;
        for (int i = 0; i < input.position(); i++) {
            byte next = input.get(i);
            if (begun && next == '\n' && input.get(i - 1) != '\r') {
                return true;
            }
            begun |= next > ' ';
        }
        return false;
    }

    /** Whether the request has both a length and chunks (RFC 9112, 6.3). Tomcat has removed the length by now. */
    static boolean haveLengthAndChunks(Request request, ByteBuffer input) {
        return request.getHeader(Constants.TRANSFERENCODING) != null
                && LENGTH.matcher(StandardCharsets.ISO_8859_1.decode(input.duplicate().flip())).find();
    }

    /** Gives each part its own copy, and drops the parts of earlier requests. */
    static void detach(Request request) {
        for (MessageBytes part : List.of(request.requestURI(), request.queryString(), request.protocol())) {
            detach(part);
        }
        detach(request.getMimeHeaders());
        detach(request.getMimeTrailerFields());
        dropUnused(request.getResponse().getMimeHeaders());
        ServerCookies cookies = request.getCookies();
        for (int i = 0; i < cookies.getCookieCount(); i++) {
            detach(cookies.getCookie(i).getName());
            detach(cookies.getCookie(i).getValue());
        }
        clearFrom((Object[]) TomcatFields.COOKIES.get(cookies), cookies.getCookieCount());
    }

    private static void detach(MimeHeaders headers) {
        for (int i = 0; i < headers.size(); i++) {
            detach(headers.getName(i));
            detach(headers.getValue(i));
        }
        dropUnused(headers);
    }

    private static void dropUnused(MimeHeaders headers) {
        clearFrom((Object[]) TomcatFields.HEADERS.get(headers), headers.size());
    }

    private static void clearFrom(Object[] slots, int used) {
        Arrays.fill(slots, used, slots.length, null);
    }

    private static void detach(MessageBytes part) {
        ByteChunk chunk = part.getByteChunk();
        if (part.getType() != MessageBytes.T_BYTES) {
            chunk.setBytes(EMPTY, 0, 0);
            chunk.recycle();
        } else if (chunk.getLength() < chunk.getBuffer().length) {
            chunk.setBytes(Arrays.copyOfRange(chunk.getBuffer(), chunk.getStart(), chunk.getEnd()), 0, chunk.getLength());
        }
    }
}
