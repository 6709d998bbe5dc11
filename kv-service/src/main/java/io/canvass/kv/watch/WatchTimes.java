package io.canvass.kv.watch;

import java.time.Duration;

import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.Durations;
import io.canvass.kv.http.request.QueryParameters;

/**
 * Times of streams and long polls; all above zero.
 *
 * @param progressInterval between two words of progress on a stream
 * @param maxWait the longest that a long poll may ask for
 * @param leaderless with no leader known for so long, a stream that requires one ends
 */
public record WatchTimes(Duration progressInterval, Duration maxWait, Duration leaderless) {
    /** The query parameter by which a stream asks for another interval of progress. */
    public static final String PROGRESS = "progress";

    private static final Duration LEAST_PROGRESS = Duration.ofSeconds(1);
    /** Progress also finds clients that are gone, whose streams take places. */
    private static final Duration MOST_PROGRESS = Duration.ofSeconds(60);

    public WatchTimes {
        if (!progressInterval.isPositive() || !maxWait.isPositive() || !leaderless.isPositive()) {
            throw new IllegalArgumentException("All times must be above zero: " + progressInterval + ", " + maxWait + ", "
                    + leaderless);
        }
    }

    /**
     * The same for one stream, with the interval of progress that it asks for.
     *
     * @throws ProblemException 400 {@code invalid-request}
     */
    public WatchTimes askedFor(QueryParameters query) {
        return query.text(PROGRESS)
                .map(text -> Durations.parse("The query parameter '" + PROGRESS + "'", text, LEAST_PROGRESS, MOST_PROGRESS))
                .map(interval -> new WatchTimes(interval, maxWait, leaderless))
                .orElse(this);
    }
}
