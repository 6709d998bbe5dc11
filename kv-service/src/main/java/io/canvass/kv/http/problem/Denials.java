package io.canvass.kv.http.problem;

import io.canvass.kv.security.DeniedException;

/** The error responses for requests that fail authentication or authorization. */
public final class Denials {
    private Denials() {}

    /** Returns 401 with an authentication challenge, or 403. */
    public static Problem of(DeniedException denied) {
        String detail = String.valueOf(denied.getMessage());
        return switch (denied.why()) {
            case UNAUTHENTICATED -> Problem.of(ProblemType.UNAUTHENTICATED, detail + " Send a token with Authorization: Bearer.")
                    .withHeader("WWW-Authenticate", "Bearer realm=\"canvass\"");
            case FORBIDDEN -> Problem.of(ProblemType.FORBIDDEN, detail + " Have an admin add it to one of your roles.");
        };
    }
}
