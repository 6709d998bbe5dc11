package io.canvass.kv.http.error;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.RawPath;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;

/** {@code GET /problems/{name}}: explains a problem type in plain text. */
@Component
final class ProblemPages implements Endpoints {
    private static final String MEDIA_TYPE = "text/plain;charset=utf-8";
    private static final String ROOT = "/problems/";

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.control("/problems", "GET", Access.OPEN, this::index),
                Endpoint.control("/problems/{name}", "GET", Access.OPEN, this::page));
    }

    private void index(HttpServletRequest request, HttpServletResponse response) throws IOException {
        send(response, Arrays.stream(ProblemType.values())
                .map(type -> type.status() + " " + type.reference() + ": " + type.title() + "\n")
                .collect(Collectors.joining()));
    }

    private void page(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String path = RawPath.of(request);
        ProblemType type = ProblemType.bySlug(path.startsWith(ROOT) ? path.substring(ROOT.length()) : "")
                .orElseThrow(() -> Problem.of(ProblemType.NOT_FOUND,
                        "Unknown problem type. GET /problems lists all types.").asException());
        send(response, render(type));
    }

    private static void send(HttpServletResponse response, String text) throws IOException {
        Replies.send(response, MEDIA_TYPE, text.getBytes(StandardCharsets.UTF_8));
    }

    private static String render(ProblemType type) {
        String applied = switch (type.outcome()) {
            case NONE -> "Only reads return this problem.";
            case NOT_APPLIED -> "A write that returns this problem was not applied (\"outcome\":\"not-applied\").";
            case UNKNOWN -> "A write that returns this problem may or may not have been applied (\"outcome\":\"unknown\").";
        };
        return type.title() + " (" + type.status() + " " + type.slug() + ")\n\n" + type.meaning() + "\n\n" + applied
                + "\n\nWhat to do: " + type.remedy() + "\n";
    }
}
