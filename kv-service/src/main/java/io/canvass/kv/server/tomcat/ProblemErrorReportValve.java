package io.canvass.kv.server.tomcat;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import io.canvass.kv.http.error.ProblemReplies;
import io.canvass.kv.http.problem.ContainerProblems;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.request.KeyPath;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletResponse;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ErrorReportValve;
import org.apache.coyote.ActionCode;
import org.jspecify.annotations.Nullable;

/**
 * Replaces Tomcat's HTML page for errors that never reach a servlet, such as a malformed request line, header or path. The
 * exception is not shown, because it may quote data that a proxy added.
 *
 * <p>Also rejects request lines without an HTTP version. Tomcat treats them as HTTP/0.9 and sends a body without headers.
 * Such a line can be the excess bytes of a request that was longer than its Content-Length. That client expects a normal
 * response, so this valve adds the headers.
 */
public final class ProblemErrorReportValve extends ErrorReportValve {
    private final Supplier<ProblemReplies> replies;

    /** @param replies resolved at the first error, because Tomcat is configured before the cluster's beans exist */
    public ProblemErrorReportValve(Supplier<ProblemReplies> replies) {
        this.replies = replies;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        if (isVersionless(request) && response.getStatus() < 400) {
            response.sendError(HttpServletResponse.SC_HTTP_VERSION_NOT_SUPPORTED);
            response.setSuspended(false);
            report(request, response, null);
        } else {
            super.invoke(request, response);
        }
    }

    private static boolean isVersionless(Request request) {
        // The protocol is null if parsing failed earlier. Tomcat does send headers in that case.
        return "".equals(request.getProtocol());
    }

    @Override
    protected void report(Request request, Response response, @Nullable Throwable throwable) {
        int status = response.getStatus();
        if (status < 400 || response.getContentWritten() > 0 || !needsBody(response) || !mayWrite(response)) {
            return;
        }
        byte[] body = replies.get().prepare(
                request, response, problemOf(request, status), ProblemReplies.Occurrence.of(request));
        try {
            Writer writer = response.getReporter();
            if (writer != null) {
                if (isVersionless(request)) {
                    String head = head(response, body.length);
                    response.setContentLength(head.length() + body.length);
                    writer.write(head);
                }
                writer.write(new String(body, StandardCharsets.US_ASCII));
                response.finishResponse();
            }
        } catch (IOException e) {
            container.getLogger().debug("The client disconnected before the response was sent", e);
        }
    }

    /** Builds the status line and headers that Tomcat omits for HTTP/0.9. Tomcat closes the connection afterwards. */
    private static String head(Response response, int length) {
        StringBuilder head = new StringBuilder("HTTP/1.1 ").append(response.getStatus()).append(" \r\n");
        for (String name : response.getHeaderNames()) {
            // The content headers are added below.
            if (!name.regionMatches(true, 0, "Content-", 0, "Content-".length())) {
                head.append(name).append(": ").append(response.getHeader(name)).append("\r\n");
            }
        }
        head.append("Content-Type: ").append(response.getContentType()).append("\r\n");
        head.append("Content-Length: ").append(length).append("\r\nConnection: close\r\n\r\n");
        return head.toString();
    }

    /** Whether the error still needs a body. The actuator sets only a status for unknown paths. */
    private static boolean needsBody(Response response) {
        return response.setErrorReported() || response.getContentType() == null;
    }

    private static boolean mayWrite(Response response) {
        AtomicBoolean allowed = new AtomicBoolean(false);
        response.getCoyoteResponse().action(ActionCode.IS_IO_ALLOWED, allowed);
        return allowed.get();
    }

    /** Tomcat rejects some invalid keys itself. {@link KeyPath} gives a more useful message for them. */
    private Problem problemOf(Request request, int status) {
        Optional<Problem> answered = ProblemReplies.answered(request);
        if (answered.isPresent()) {
            return answered.get();
        }
        String path = ProblemReplies.Occurrence.text(request.getRequestURI());
        Optional<Problem> wrongKey = status == 400 ? KeyPath.problemOf(path) : Optional.empty();
        // Tomcat's status for a request that is too long differs between its releases, and ours must not.
        boolean tooLong = status == 414 || status == 431;
        return wrongKey.orElseGet(() -> ContainerProblems.ofStatus(tooLong ? 400 : status));
    }
}
