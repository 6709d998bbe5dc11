package io.canvass.kv.console;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.RawPath;
import io.canvass.kv.node.config.KvProperties;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;

/** {@code GET /ui/}: the console's files. They contain no data, so they need no token. */
@Component
public final class ConsoleRequests implements Endpoints {
    /** The path without its final slash. */
    public static final String ROOT = "/ui";

    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; font-src 'self';"
            + " connect-src 'self'ISSUERS; manifest-src 'self'; base-uri 'none'; form-action 'none';"
            + " frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types lit-html";

    private final ConsoleFiles files = new ConsoleFiles();
    private final boolean enabled;
    private final Supplier<List<String>> signInOrigins;

    ConsoleRequests(KvProperties settings, Supplier<List<String>> signInOrigins) {
        enabled = settings.console().enabled();
        this.signInOrigins = signInOrigins;
    }

    @Override
    public List<Endpoint> endpoints() {
        return enabled ? List.of(Endpoint.control(ROOT + "/{*file}", "GET", Access.OPEN, this::get)) : List.of();
    }

    /**
     * Whether a browser is opening a page. Only browsers send these headers, and they send the second also to origins that
     * do not get the first. {@code Accept: text/html} would not do, because some HTTP libraries send it by default.
     */
    public static boolean isVisit(HttpServletRequest request) {
        return request.getMethod().equals("GET")
                && ("document".equals(request.getHeader("Sec-Fetch-Dest")) || "1".equals(request.getHeader("Upgrade-Insecure-Requests")));
    }

    private void get(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Replies.stamp(request, response);
        Replies.mustRevalidate(response);
        protect(response);
        String path = RawPath.of(request);
        if (path.equals("/") || path.equals(ROOT)) {
            // A relative location also works behind a proxy that adds a path prefix.
            response.setStatus(HttpServletResponse.SC_FOUND);
            response.setHeader("Location", "ui/");
            response.setContentLength(0);
            return;
        }
        String name = path.equals(ROOT + "/") ? "index.html" : path.startsWith(ROOT + "/") ? path.substring(ROOT.length() + 1) : "";
        ConsoleFiles.File file = files.find(name).orElseThrow(() ->
                Problem.of(ProblemType.NOT_FOUND, "The console has no such file. It starts at " + ROOT + "/.").asException());
        response.setHeader("ETag", '"' + file.tag() + '"');
        String cached = request.getHeader("If-None-Match");
        // A compressing proxy weakens or extends the tag.
        if (cached != null && cached.contains(file.tag())) {
            response.setStatus(HttpServletResponse.SC_NOT_MODIFIED);
            return;
        }
        Replies.send(response, file.mediaType(), file.content());
    }

    private void protect(HttpServletResponse response) {
        String origins = signInOrigins.get().stream().map(" "::concat).collect(Collectors.joining());
        response.setHeader("Content-Security-Policy", POLICY.replace("ISSUERS", origins));
        response.setHeader("X-Frame-Options", "DENY");
        response.setHeader("Referrer-Policy", "same-origin");
        response.setHeader("Cross-Origin-Resource-Policy", "same-origin");
    }
}
