package io.canvass.kv.http.error;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.http.problem.ContainerProblems;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.Refusals;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.RawPath;
import io.canvass.kv.http.request.RequestIds;
import io.canvass.kv.node.security.DeniedException;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.Refusal;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.converter.HttpMessageNotReadableException;
import org.springframework.stereotype.Component;
import org.springframework.web.ErrorResponse;
import org.springframework.web.HttpMediaTypeNotAcceptableException;
import org.springframework.web.HttpRequestMethodNotSupportedException;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;

/**
 * Converts exceptions from handlers and from Spring into problems. It precedes Spring's resolvers, so that every error body
 * is a problem. An unexpected exception is logged, and the client gets a 500 without details.
 */
@Component
public final class ProblemResolver implements HandlerExceptionResolver, Ordered {
    private static final Logger log = LoggerFactory.getLogger(ProblemResolver.class);

    private final ProblemReplies replies;
    private final Security security;

    ProblemResolver(ProblemReplies replies, Security security) {
        this.security = security;
        this.replies = replies;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public @Nullable ModelAndView resolveException(
            HttpServletRequest request, HttpServletResponse response, @Nullable Object handler, Exception exception) {
        // Returning null makes Tomcat close the connection, so the client sees that the response is incomplete.
        boolean broken = response.isCommitted() && !isCausedByClient(exception);
        answer(request, response, exception);
        return broken ? null : new ModelAndView();
    }

    /** Whether a failure in mid-response was caused by the client, which disconnected or sent invalid data. */
    private static boolean isCausedByClient(Exception exception) {
        // Spring wraps Tomcat's errors about malformed chunks when it reads an actuator request.
        boolean wasBody = exception instanceof HttpMessageNotReadableException;
        return exception instanceof ProblemException
                || exception instanceof Refusal
                || exception instanceof DeniedException
                || exception instanceof IOException
                || (wasBody && exception.getCause() instanceof IOException);
    }

    /** Sends the problem for an exception. */
    public void answer(HttpServletRequest request, HttpServletResponse response, Exception exception) {
        boolean known = exception instanceof ProblemException || exception instanceof Refusal;
        if (known) {
            ProblemReplies.remember(request, problemOf(request, exception));
        }
        if (response.isCommitted()) {
            if (isCausedByClient(exception)) {
                // Debug level only, because any client could flood the log by disconnecting.
                log.debug("Request {}: the client disconnected before the response was sent", RequestIds.of(request), exception);
            } else {
                log.warn("Request {} failed in the middle of its response, closing the connection",
                        RequestIds.of(request), exception);
            }
            return;
        }
        Problem problem = problemOf(request, exception);
        try {
            if (known) {
                // Keep the headers that the handler has set, such as the revision at which a key was missing.
                response.resetBuffer();
            } else {
                response.reset();
            }
            replies.send(request, response, problem);
        } catch (IOException e) {
            log.debug("Request {}: the client disconnected before the response was sent", RequestIds.of(request), e);
        }
    }

    /** Returns the problem to report for an exception. */
    public Problem problemOf(HttpServletRequest request, Exception exception) {
        return Refusals.problemOf(exception).orElseGet(() -> frameworkProblem(request, exception));
    }

    /** Handles the exceptions of Spring, and unexpected ones. */
    private Problem frameworkProblem(HttpServletRequest request, Exception exception) {
        if (exception instanceof HttpRequestMethodNotSupportedException refused) {
            String[] supported = refused.getSupportedMethods();
            return ContainerProblems.methodNotAllowed(
                    refused.getMethod(), supported == null ? List.of() : List.of(supported));
        }
        if (exception instanceof HttpMediaTypeNotAcceptableException) {
            return ContainerProblems.ofStatus(HttpServletResponse.SC_NOT_ACCEPTABLE);
        }
        Optional<HttpStatusCode> status = statusOf(exception);
        // Tomcat resolves ".." segments before it picks a servlet, so a request for a key that contains ".." can end up here.
        if (status.isPresent() && status.get().value() == HttpServletResponse.SC_NOT_FOUND) {
            return KeyPath.problemOf(RawPath.of(request))
                    .orElseGet(() -> ContainerProblems.ofStatus(HttpServletResponse.SC_NOT_FOUND));
        }
        if (status.isPresent() && !status.get().is5xxServerError()) {
            return ContainerProblems.ofStatus(status.get().value());
        }
        String path = ProblemReplies.Occurrence.of(request).path();
        log.error("Request {} failed: {} {}", RequestIds.of(request), request.getMethod(),
                security.secrets().mask(path, security::isName).apply(path), exception);
        return ContainerProblems.ofStatus(status.map(HttpStatusCode::value).orElse(500));
    }

    private static Optional<HttpStatusCode> statusOf(Exception exception) {
        if (exception instanceof ErrorResponse response) {
            return Optional.of(response.getStatusCode());
        }
        ResponseStatus annotation =
                AnnotatedElementUtils.findMergedAnnotation(exception.getClass(), ResponseStatus.class);
        return annotation == null ? Optional.empty() : Optional.of(annotation.code());
    }
}
