package io.canvass.client;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An election of the cluster's own leader, or a series of failed pre-votes that led to none.
 *
 * @param prevented whether the pre-votes failed, so that the leader stayed
 * @param endedAt empty while it lasts
 * @param leader the winner, or the leader that stayed
 * @param cause such as {@code LEADER_GONE}; empty if only voters saw it
 * @param reason the cause as a sentence
 * @param leaderless how long the cluster had no leader; empty if {@code prevented}, or if no member remembers the
 *     previous leader. In the second case, the outage may have begun before {@code startedAt}
 * @param rounds oldest first
 */
public record LeaderElection(
        boolean prevented,
        Instant startedAt,
        Optional<Instant> endedAt,
        long epoch,
        Optional<String> leader,
        String cause,
        String reason,
        Optional<Duration> leaderless,
        List<Round> rounds) {

    /**
     * @param outcome such as {@code WON} or {@code TIMED_OUT}
     * @param count the number of equal rounds in a row
     */
    public record Round(Instant at, String candidate, boolean preVote, long epoch, String outcome, long count, List<Answer> answers) {}

    /**
     * @param answer {@code granted}, {@code refused} or {@code silent}
     * @param reason why it was refused, such as {@code LEADER_ALIVE}; otherwise empty
     */
    public record Answer(String voter, String answer, String reason) {}

    static LeaderElection of(JsonObject json) {
        return new LeaderElection(
                json.text("kind").equals("prevented"),
                Instant.parse(json.text("startedAt")),
                json.string("endedAt").map(Instant::parse),
                json.number("epoch"),
                json.string("leader"),
                json.text("cause"),
                json.text("reason"),
                json.optionalNumber("leaderlessMs").map(Duration::ofMillis),
                json.objects("rounds").stream().map(LeaderElection::round).toList());
    }

    private static Round round(JsonObject json) {
        return new Round(
                Instant.parse(json.text("at")),
                json.text("candidate"),
                json.text("phase").equals("PRE_VOTE"),
                json.number("epoch"),
                json.text("outcome"),
                json.number("count"),
                json.objects("answers").stream().map(answer -> new Answer(answer.text("voter"), answer.text("answer"), answer.text("reason"))).toList());
    }
}
