package io.canvass.kv.http.keys;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

import io.canvass.kv.http.json.JsonBody;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.Durations;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.proto.kv.v1.Add;
import jakarta.servlet.http.HttpServletRequest;

/** Parses a counter update. Each option may be in the query or in the body, but not in both. */
final class CounterUpdate {
    private static final String ADD = "add";
    private static final String MIN = "min";
    private static final String MAX = "max";
    private static final String TTL = "ttl";
    private static final List<String> MEMBERS = List.of(ADD, MIN, MAX, TTL);
    private static final String FORM = "a whole number from " + Long.MIN_VALUE + " to " + Long.MAX_VALUE;
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,19}");

    private final Add.Builder add = Add.newBuilder();
    private boolean hasAmount;

    private CounterUpdate() {}

    /**
     * Returns the command without its key.
     *
     * @throws ProblemException 400 {@code invalid-request}, 413, 415 {@code unsupported-media-type}
     */
    static Add.Builder read(HttpServletRequest request) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), MEMBERS);
        CounterUpdate update = new CounterUpdate();
        for (String name : MEMBERS) {
            query.text(name).ifPresent(text -> {
                if (name.equals(TTL)) {
                    update.setTtl("The query parameter 'ttl'", text);
                } else {
                    update.take(name, number(name, text));
                }
            });
        }
        JsonBody.read(request, MEMBERS, (name, json) -> {
            if (query.text(name).isPresent()) {
                throw QueryParameters.invalid("Both the query and the body contain '" + name + "'; give one of them.");
            }
            if (name.equals(TTL)) {
                update.setTtl("The body's member 'ttl'", json.text());
            } else {
                update.take(name, json.number(Long.MIN_VALUE, Long.MAX_VALUE));
            }
        });
        return update.validated();
    }

    private void take(String name, long number) {
        switch (name) {
            case ADD -> {
                add.setAmount(number);
                hasAmount = true;
            }
            case MIN -> add.setMinimum(number);
            case MAX -> add.setMaximum(number);
            default -> throw new IllegalArgumentException(name);
        }
    }

    private void setTtl(String what, String text) {
        Duration most = Duration.ofMillis(ApplyLimits.MAX_TTL_MILLIS);
        add.setTtlMillis(Durations.parse(what, text, Duration.ofMillis(1), most).toMillis());
    }

    private Add.Builder validated() {
        if (!hasAmount) {
            throw QueryParameters.invalid("The request does not say what to add. Send {\"add\":1}, or ?add=1.");
        }
        if (add.hasMinimum() && add.hasMaximum() && add.getMinimum() > add.getMaximum()) {
            throw QueryParameters.invalid(
                    "min is " + add.getMinimum() + ", but must not be greater than max, which is " + add.getMaximum() + ".");
        }
        return add;
    }

    private static long number(String name, String text) {
        try {
            if (NUMBER.matcher(text).matches()) {
                return Long.parseLong(text);
            }
        } catch (NumberFormatException e) {
            // Reported below, like any other invalid number.
        }
        throw QueryParameters.invalid("The query parameter '" + name + "' is '" + Excerpt.of(text) + "'. It must be " + FORM
                + ".");
    }
}
