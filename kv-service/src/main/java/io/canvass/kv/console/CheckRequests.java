package io.canvass.kv.console;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.LongWork;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestBody;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.support.syntax.FileText;
import io.canvass.kv.node.support.syntax.FileText.Format;
import io.canvass.kv.node.support.syntax.SyntaxCheck;
import io.canvass.kv.node.support.syntax.SyntaxCheck.Finding;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;

/** {@code POST /ui/check?extension=}: checks a text for the console, as {@code kvctl push} would. It stores nothing. */
@Component
final class CheckRequests implements Endpoints {
    static final int MAX_BYTES = 1536 << 10;
    /** Errors are found in a stream, but warnings need the whole parsed file on the node's heap. */
    static final int MAX_BYTES_FOR_WARNINGS = 128 << 10;
    /** The YAML parser's work grows with the square of a line's length. */
    static final int MAX_YAML_LINE_CHARS = 128 << 10;

    private static final int WAIT_SECONDS = 3;

    private final Semaphore turn = new Semaphore(1, true);
    private final boolean enabled;

    CheckRequests(KvProperties settings) {
        enabled = settings.console().enabled();
    }

    @Override
    public List<Endpoint> endpoints() {
        String path = ConsoleRequests.ROOT + "/check";
        return enabled ? List.of(Endpoint.of(path, "POST", Access.KNOWN, this::post)) : List.of();
    }

    private void post(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Format format = QueryParameters.parse(request.getQueryString(), List.of("extension")).text("extension")
                .map(extension -> Format.of("." + extension))
                .filter(known -> known != Format.OTHER)
                .orElseThrow(() -> QueryParameters.invalid("'extension' must be yaml, yml, json or properties."));
        Result result = checkInTurn(format, RequestBody.bounded(request, MAX_BYTES).readAllBytes());
        Replies.stamp(request, response);
        Replies.sendJson(response, json -> {
            json.writeStringProperty("verdict", result.verdict());
            result.finding().ifPresent(finding -> json.writeNumberProperty("line", finding.line())
                    .writeNumberProperty("column", finding.column())
                    .writeStringProperty("reason", finding.reason()));
        });
    }

    private Result checkInTurn(Format format, byte[] content) throws IOException {
        try {
            if (turn.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
                try {
                    return LongWork.call("console-check", () -> check(format, content));
                } finally {
                    turn.release();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return Result.UNCHECKED;
    }

    private static Result check(Format format, byte[] content) {
        if (format == Format.YAML && FileText.decode(content).orElse("").lines()
                .anyMatch(line -> line.length() > MAX_YAML_LINE_CHARS)) {
            return Result.UNCHECKED;
        }
        Optional<Finding> error = SyntaxCheck.error(format, content);
        if (error.isPresent()) {
            return new Result("error", error);
        }
        Optional<Finding> warning =
                content.length > MAX_BYTES_FOR_WARNINGS ? Optional.empty() : SyntaxCheck.warning(format, content);
        return new Result(warning.isPresent() ? "warning" : "valid", warning);
    }

    private record Result(String verdict, Optional<Finding> finding) {
        static final Result UNCHECKED = new Result("unchecked", Optional.empty());
    }
}
