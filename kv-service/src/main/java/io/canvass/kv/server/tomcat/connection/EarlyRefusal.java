package io.canvass.kv.server.tomcat.connection;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.http.error.ProblemReplies;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.RequestIds;

/**
 * Refuses a request without parsing it, which costs far less than a refusal through Tomcat. Does not block. Only for plain
 * HTTP/1.
 */
final class EarlyRefusal {
    private static final long DISCARD_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final ByteBuffer HEAD = StandardCharsets.US_ASCII.encode("HEAD ");
    private static final ByteBuffer HTTP2 = StandardCharsets.US_ASCII.encode("PRI ");

    private EarlyRefusal() {}

    /** Whether the input shows enough of a request to refuse it. */
    static boolean suits(ByteBuffer input) {
        return input.remaining() >= HEAD.remaining() && !startsWith(input, HTTP2);
    }

    /** Responds, and marks all further input as unread. Closing at once would reset a client that is still sending. */
    static void send(Connection connection, int maxConnections, ProblemReplies replies) throws IOException {
        Problem problem = Problem.of(ProblemType.OVERLOADED, "This node is short of processor time, and nearly all of its "
                        + maxConnections + " connections are in use (" + BoundedEndpoint.CONNECTIONS + "). Nothing was done."
                        + " Retry after a second, or use another node.")
                .ofLimit(BoundedEndpoint.CONNECTIONS)
                .withMembers(json -> {
                    json.writeStringProperty("property", BoundedEndpoint.CONNECTIONS);
                    json.writeNumberProperty("limit", maxConnections);
                });
        String id = RequestIds.fresh();
        byte[] body = replies.ofUnreadRequest(problem, id);
        byte[] head = ("HTTP/1.1 " + problem.status() + " \r\nKv-Request-Id: " + id + "\r\nCache-Control: no-store\r\n"
                        + "X-Content-Type-Options: nosniff\r\nRetry-After: 1\r\nContent-Type: application/problem+json\r\n"
                        + "Content-Length: " + body.length + "\r\nConnection: close\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        int bodyBytes = startsWith(connection.peek(), HEAD) ? 0 : body.length;
        // It fits into the socket's buffer, unless the client has left earlier responses unread.
        connection.channel().write(ByteBuffer.allocate(head.length + bodyBytes).put(head).put(body, 0, bodyBytes).flip());
        connection.channel().shutdownOutput();
        connection.unread(UnreadBody.endless(connection.endpoint().clock().nanos() + DISCARD_NANOS));
    }

    private static boolean startsWith(ByteBuffer input, ByteBuffer start) {
        return input.slice(input.position(), start.remaining()).equals(start);
    }
}
