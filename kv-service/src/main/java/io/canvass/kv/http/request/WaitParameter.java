package io.canvass.kv.http.request;

import java.time.Duration;

import io.canvass.kv.http.problem.ProblemException;

/** The query parameter {@code wait} of long polls, locks and elections. */
public final class WaitParameter {
    private WaitParameter() {}

    /** @throws ProblemException 400 {@code invalid-request} with the limit in a field, so that a client can adapt */
    public static Duration parse(String text, Duration maxWait) {
        try {
            return Durations.parse("The query parameter 'wait'", text, Duration.ZERO, maxWait);
        } catch (ProblemException e) {
            throw e.problem()
                    .withMembers(json -> json.writeNumberProperty("maxWaitMs", maxWait.toMillis()))
                    .asException();
        }
    }
}
