package io.canvass.client;

import java.net.URI;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/** Why the routes of one call, transfer or watch have failed. Thread-safe. */
final class RouteFailures {
    /** The rounds before the URLs are called wrong. Another connection or address may still lead to a node. */
    private static final int ROUNDS_OF_DOUBT = 3;

    private final Nodes nodes;
    // Guarded by this.
    /** The routes that need other settings: TLS, a trusted certificate, or a proxy's credentials or limits. */
    private final Set<URI> barred = new HashSet<>();
    private final Map<URI, String> wrongUrls = new LinkedHashMap<>();
    /** The routes whose last response was that of another service. */
    private final Set<URI> otherServices = new HashSet<>();
    /** Whether the last failure was a route's second refusal of the request's size. */
    private boolean tooLargeAgain;
    private long failures;
    private String last = "no node answered.";
    private @Nullable Throwable cause;

    RouteFailures(Nodes nodes) {
        this.nodes = nodes;
    }

    synchronized void add(URI route, @Nullable Throwable failure) {
        tooLargeAgain = ForeignResponseException.showsTooLarge(failure) && barred.contains(route);
        // A name's other address may be unused, or unknown to a proxy. That must not hide why its first one failed.
        if (nodes.isUrl(route) || !(Hints.isUnreached(failure) || failure instanceof ForeignResponseException)) {
            add(route, Hints.describe(route, failure));
            cause = failure;
            if (ForeignResponseException.suggestsWrongUrl(failure)) {
                wrongUrls.put(route, last);
            }
            if (ForeignResponseException.showsAnotherService(failure)) {
                otherServices.add(route);
            }
        }
        if (Hints.isUntrusted(failure) || (failure instanceof ForeignResponseException foreign && foreign.needsOtherSettings())) {
            barred.add(route);
        }
        failures++;
        if (areAllWrong(wrongUrls.keySet()) && !areAllWrong(otherServices)) {
            wrongUrls.forEach((url, description) -> nodes.warnOnce(url, "No node has answered yet. Still trying " + description));
        }
    }

    /** Once a node has answered this client, a foreign response means an outage, which may end. */
    private boolean areAllWrong(Set<URI> routes) {
        return !nodes.wereReached() && nodes.areAllAmong(routes)
                && failures >= (long) ROUNDS_OF_DOUBT * Math.max(nodes.round(), nodes.inOrder().size());
    }

    synchronized void add(URI route, String description) {
        barred.remove(route);
        wrongUrls.remove(route);
        otherServices.remove(route);
        last = description;
    }

    /**
     * The error to report at once, if no URL can work with the client's settings.
     *
     * @param route the route that failed last
     */
    synchronized Optional<CanvassException> permanent(URI route, CanvassException.Outcome outcome) {
        if (areAllWrong(otherServices)) {
            return Optional.of(new UnavailableException("unavailable", "None of the URLs leads to Canvass. " + describe(), outcome, cause));
        }
        // The other routes have had their turn. With an unknown outcome, one of them may still answer.
        boolean othersFailed = tooLargeAgain && outcome == CanvassException.Outcome.NOT_APPLIED;
        if (!nodes.areAllAmong(barred) && !(othersFailed && ForeignResponseException.showsTooLarge(cause))) {
            return Optional.empty();
        }
        return Optional.of(cause instanceof ForeignResponseException foreign
                ? foreign.asRefusal(route, outcome)
                : new UnavailableException("untrusted-certificate", last, outcome, cause));
    }

    /** No exception will name the wrong URLs now, so they are logged. */
    synchronized void answered(URI route) {
        nodes.reached();
        wrongUrls.remove(route);
        wrongUrls.forEach((url, description) -> nodes.warnOnce(url, "Using another URL instead of " + description));
        wrongUrls.clear();
        barred.clear();
    }

    synchronized @Nullable Throwable cause() {
        return cause;
    }

    /** The last failure, and the other URLs that are not Canvass. */
    synchronized String describe() {
        StringBuilder text = new StringBuilder(last);
        wrongUrls.values().stream().filter(other -> !other.equals(last)).forEach(other -> text.append(" Also ").append(other.replace(Hints.NODES, "")));
        return text.toString();
    }
}
