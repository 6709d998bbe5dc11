package io.canvass.kv.http.error;

import java.io.IOException;

import io.canvass.kv.http.problem.ContainerProblems;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.request.RequestIds;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.webmvc.error.ErrorController;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.RequestMapping;

/** Replaces Spring Boot's error page, the target of Tomcat's error dispatch. A direct request for it gets 404. */
@Controller
final class ProblemErrorController implements ErrorController {
    private static final Logger log = LoggerFactory.getLogger(ProblemErrorController.class);

    private final ProblemReplies replies;

    ProblemErrorController(ProblemReplies replies) {
        this.replies = replies;
    }

    @RequestMapping("${spring.web.error.path:${error.path:/error}}")
    void error(HttpServletRequest request, HttpServletResponse response) throws IOException {
        if (response.isCommitted()) {
            // Write nothing, because Tomcat would append the error page to the partly sent response.
            return;
        }
        if (request.getDispatcherType() != DispatcherType.ERROR) {
            replies.send(request, response, ContainerProblems.ofStatus(HttpServletResponse.SC_NOT_FOUND));
            return;
        }
        if (request.getAttribute(RequestDispatcher.ERROR_EXCEPTION) instanceof Throwable cause
                && !(cause instanceof IOException)) {
            // An IOException means that the client's connection failed, which is not worth logging.
            log.error("Request {} failed outside of any handler", RequestIds.of(request), cause);
        }
        int status = request.getAttribute(RequestDispatcher.ERROR_STATUS_CODE) instanceof Integer code
                ? code
                : HttpServletResponse.SC_INTERNAL_SERVER_ERROR;
        ProblemReplies.Occurrence occurrence = new ProblemReplies.Occurrence(
                ProblemReplies.Occurrence.text(request.getAttribute(RequestDispatcher.ERROR_METHOD)),
                ProblemReplies.Occurrence.text(request.getAttribute(RequestDispatcher.ERROR_REQUEST_URI)));
        Problem problem = ProblemReplies.answered(request).orElseGet(() -> ContainerProblems.ofStatus(status));
        replies.send(request, response, problem, occurrence);
    }
}
