package io.canvass.kv.http.calls;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.QueryParameters;

/** How fresh a read must be. Responses report it in {@code Kv-Consistency}. */
public enum Consistency {
    /** The read sees every write that was acknowledged before the read was sent. */
    LINEARIZABLE("linearizable"),
    /**
     * Linearizable without a round trip on the leader, provided that clock drift stays within its limit. Other nodes fall
     * back to {@link #LINEARIZABLE}.
     */
    LEASE("lease"),
    /** Reads this node's state, which may be stale. Works without a quorum. */
    LOCAL("local");

    public static final String PARAMETER = "consistency";

    private final String word;

    Consistency(String word) {
        this.word = word;
    }

    /** The name used in requests and responses. */
    public String word() {
        return word;
    }

    /**
     * Parses the requested level. The default is {@link #LINEARIZABLE}.
     *
     * @throws ProblemException 400 {@code invalid-request} for an unknown level
     */
    public static Consistency of(QueryParameters query) {
        return of(query, LINEARIZABLE);
    }

    /**
     * @param fallback the level to use if the parameter is absent
     * @throws ProblemException 400 {@code invalid-request} for an unknown level
     */
    static Consistency of(QueryParameters query, Consistency fallback) {
        String word = query.text(PARAMETER).orElse(fallback.word);
        for (Consistency consistency : values()) {
            if (consistency.word.equals(word)) {
                return consistency;
            }
        }
        throw QueryParameters.invalid("The query parameter 'consistency' is '" + Excerpt.of(word)
                + "'. It must be linearizable, lease or local.");
    }
}
