package io.canvass.kv.http.calls;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.Durations;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.ReadOptions;

/** Parses the consistency and revision options of a read. */
public final class ReadParameters {
    public static final String CONSISTENCY = "consistency";
    public static final String REVISION = "revision";
    static final String MIN_REVISION = "min-revision";
    static final String MAX_STALENESS = "max-staleness";
    static final String MAX_LAG = "max-lag";
    static final String TIMEOUT = "timeout";
    /** The query parameters that this class parses. */
    public static final List<String> PARAMETERS =
            List.of(CONSISTENCY, MAX_STALENESS, MAX_LAG, MIN_REVISION, REVISION, TIMEOUT);

    /** For streams, which do not read at a single revision. */
    private static final List<String> STREAM_PARAMETERS =
            PARAMETERS.stream().filter(name -> !name.equals(REVISION)).toList();

    private static final Duration LEAST = Duration.ofMillis(1);
    private static final Duration LONGEST_STALENESS = Duration.ofDays(365);

    private ReadParameters() {}

    /** Returns the endpoint's own parameters plus all read parameters except {@link #REVISION}. */
    public static List<String> streamParametersAnd(List<String> own) {
        return Stream.concat(own.stream(), STREAM_PARAMETERS.stream()).toList();
    }

    /** Returns the endpoint's own parameters plus all read parameters. */
    public static List<String> parametersAnd(String... own) {
        return Stream.concat(Stream.of(own), PARAMETERS.stream()).toList();
    }

    /**
     * @param defaults used for absent parameters; its timeout is also the maximum
     * @throws ProblemException 400 {@code invalid-request}
     */
    public static ReadOptions of(QueryParameters query, ReadOptions defaults) {
        if (query.isEmpty()) {
            return defaults;
        }
        Consistency consistency = consistency(query, defaults.consistency());
        Optional<Duration> maxStaleness = query.text(MAX_STALENESS)
                .map(text -> Durations.parse(named(MAX_STALENESS), text, LEAST, LONGEST_STALENESS));
        OptionalLong maxLag = query.number(MAX_LAG, 0);
        if (consistency != Consistency.LOCAL) {
            requireAbsent(MAX_STALENESS, maxStaleness.isPresent());
            requireAbsent(MAX_LAG, maxLag.isPresent());
        }
        return new ReadOptions(
                consistency,
                query.number(REVISION, 1),
                query.number(MIN_REVISION, 1).orElse(0),
                maxStaleness,
                maxLag,
                query.text(TIMEOUT)
                        .map(text -> Durations.parse(named(TIMEOUT), text, LEAST, defaults.timeout()))
                        .orElse(defaults.timeout()));
    }

    /**
     * Parses the requested level. The default is linearizable.
     *
     * @throws ProblemException 400 {@code invalid-request} for an unknown level
     */
    public static Consistency consistency(QueryParameters query) {
        return consistency(query, Consistency.LINEARIZABLE);
    }

    private static Consistency consistency(QueryParameters query, Consistency fallback) {
        String word = query.text(CONSISTENCY).orElse(fallback.word());
        for (Consistency consistency : Consistency.values()) {
            if (consistency.word().equals(word)) {
                return consistency;
            }
        }
        throw QueryParameters.invalid("The query parameter 'consistency' is '" + Excerpt.of(word)
                + "'. It must be linearizable, lease or local.");
    }

    private static void requireAbsent(String name, boolean present) {
        if (present) {
            throw QueryParameters.invalid("The query parameter '" + name + "' requires consistency=local.");
        }
    }

    private static String named(String parameter) {
        return "The query parameter '" + parameter + "'";
    }
}
