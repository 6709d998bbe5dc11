package io.canvass.kv.http.problem;

import java.util.List;
import java.util.stream.Stream;

import org.springframework.http.HttpStatus;

/** Problems for errors raised by Tomcat or Spring, whose own messages are not safe to show. */
public final class ContainerProblems {
    private ContainerProblems() {}

    /** Returns the problem for a status, or {@code about:blank} if no type matches. */
    public static Problem ofStatus(int status) {
        return ProblemType.byContainerStatus(status)
                .map(type -> Problem.of(type, detail(type)))
                .orElseGet(() -> Problem.ofStatus(status, reason(status),
                        "The request failed with status " + status + " before it reached the API. Correct it, or report the"
                                + " requestId to the operator."));
    }

    /** @param supported the methods that have a handler; HEAD and OPTIONS are added */
    public static Problem methodNotAllowed(String method, List<String> supported) {
        // Use a fixed order, independent of the order of registration.
        List<String> allowed = Stream.of("GET", "HEAD", "PUT", "POST", "PATCH", "DELETE", "OPTIONS")
                .filter(name -> supported.contains(name.equals("HEAD") ? "GET" : name) || name.equals("OPTIONS"))
                .toList();
        String list = String.join(", ", allowed);
        return Problem.of(ProblemType.METHOD_NOT_ALLOWED, "The method " + Excerpt.of(method)
                        + " is not allowed for this path. Nothing was done. Allowed: " + list + ".")
                .withHeader("Allow", list);
    }

    private static String detail(ProblemType type) {
        return switch (type) {
            case INVALID_REQUEST -> "The request is not valid HTTP: its request line or a header is malformed or too long."
                    + " Nothing was done. Percent-encode '%', '\\', '{', '}', '|', '^' and control characters in the path,"
                    + " or use its base64url form, such as /v1/kv64/{base64url} or /v1/locks64/{base64url}.";
            case INTERNAL_ERROR -> "The service failed while handling the request. A write may or may not have been applied,"
                    + " so read the key before you retry. The operator can find the cause in the log under the requestId.";
            case NOT_FOUND -> "Nothing is served under this path. Nothing was done. Keys are under /v1/kv/{key}.";
            default -> type.meaning() + " " + type.remedy();
        };
    }

    private static String reason(int status) {
        HttpStatus known = HttpStatus.resolve(status);
        return known == null ? "Status " + status : known.getReasonPhrase();
    }
}
