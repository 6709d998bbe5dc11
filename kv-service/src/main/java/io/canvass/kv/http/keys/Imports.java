package io.canvass.kv.http.keys;

import java.io.IOException;
import java.util.List;

import io.canvass.kv.http.calls.IdempotencyKeys;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.json.NdjsonLines;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.problem.Refusals;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.ETagCondition;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Series;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.model.Right;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;

/** {@code POST /v1/import}: writes the output of {@code GET /v1/export} as a series of transactions. */
@Component
final class Imports implements Endpoints {
    private static final String SKIP_LEASED = "skip-leased";

    private final Writes writes;
    private final KvProperties settings;

    Imports(Writes writes, KvProperties settings) {
        this.writes = writes;
        this.settings = settings;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of("/v1/import", "POST", Access.to(Right.WRITE), this::post));
    }

    private void post(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), List.of(SKIP_LEASED));
        ImportRun.LeasedKeys leased = query.text(SKIP_LEASED).isEmpty() || query.flag(SKIP_LEASED)
                ? ImportRun.LeasedKeys.SKIP
                : ImportRun.LeasedKeys.WRITE_WITHOUT_LEASE;
        RequestHeaders.requirePlainBody(request);
        if (!(ETagCondition.of(request) instanceof ETagCondition.None)) {
            throw QueryParameters.invalid("An import always overwrites, and does not support If-Match or If-None-Match. For"
                    + " conditional writes, use POST /v1/batch.");
        }
        RequestHeaders.requireContentType(request, MediaType.APPLICATION_NDJSON);
        try (Series series = writes.series(IdempotencyKeys.ofSeries(request))) {
            ImportRun run = new ImportRun(writes, settings, series, new NdjsonLines(request, settings), leased);
            try {
                run.run();
            } catch (ProblemException | Refusal e) {
                throw broken(Refusals.expected(e), run);
            }
            Replies.stamp(request, response, writes.view());
            response.setHeader("Kv-Revision", Long.toString(run.revision()));
            Replies.send(response, MediaType.APPLICATION_JSON_VALUE, KvJson.object(json -> {
                json.writeNumberProperty("imported", run.imported());
                json.writeNumberProperty("revision", run.revision());
                json.writeNumberProperty("leased", run.leased());
            }));
        }
    }

    /** Earlier transactions are not rolled back, so the outcome of a partial import is {@code unknown}. */
    private static ProblemException broken(Problem problem, ImportRun run) {
        ProblemType.Outcome outcome = run.imported() > 0 ? ProblemType.Outcome.UNKNOWN : problem.outcome();
        String detail = run.place() + " the import stopped: " + problem.detail() + " "
                + (run.imported() == 0
                        ? "No earlier entries were written."
                        : "The first " + run.imported() + " entries were written and remain.")
                + " You can safely send the whole import again" + (problem.status() == HttpServletResponse.SC_GONE
                        ? " with a new Idempotency-Key." : ".");
        return new Problem(
                        problem.reference(), problem.status(), problem.title(), detail, outcome, problem.retryable(),
                        problem.headers(), json -> {
                            problem.members().write(json);
                            json.writeNumberProperty("imported", run.imported());
                            json.writeNumberProperty("line", run.line());
                            json.writeNumberProperty("leased", run.leased());
                        },
                        problem.limit())
                .asException();
    }
}
