package io.canvass.kv.http.problem;

import io.canvass.kv.node.service.Refusal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

class RefusalsTest {
    /** Released Java clients take every other type below 500 as the stored result of all attempts. */
    private static final String ABOUT_ONE_ATTEMPT = "/problems/(unauthenticated|forbidden|value-too-large"
            + "|too-many-operations|precondition-required|idempotency-.*)";

    /**
     * The excluded kinds depend only on the request, are the state machine's answers, or are not answers to a write of
     * keys. A refusal before the proposal knows nothing of an earlier attempt that is still in flight.
     */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = {"INVALID", "KEY_TOO_LARGE", "EARLIER_LINE_FAILED", "MIGRATING",
        "REVISION_COMPACTED", "REVISION_IN_FUTURE", "CHANGE_UNSUPPORTED"})
    void releasedClientsDoNotTakeOneNodesRefusalForTheResultOfAllAttempts(Refusal.Kind kind) {
        Problem problem = Refusals.expected(Refusal.of(kind, "Refused."));

        assertThat(problem).satisfiesAnyOf(
                it -> assertThat(it.status()).isGreaterThanOrEqualTo(500),
                it -> assertThat(it.status()).isEqualTo(429),
                it -> assertThat(it.reference()).matches(ABOUT_ONE_ATTEMPT));
    }
}
