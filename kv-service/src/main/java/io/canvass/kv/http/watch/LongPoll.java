package io.canvass.kv.http.watch;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;

import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.EntityTags;
import io.canvass.kv.http.request.Parking;
import io.canvass.kv.http.request.PendingReply;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.http.request.WaitParameter;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.streams.KeyPoll;
import io.canvass.kv.node.service.streams.Watches;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;

/**
 * {@code GET /v1/kv/x?wait=30s} with {@code If-None-Match}: delays a read until the key differs from the client's version.
 * The tag {@code "0"} stands for a missing key.
 */
@Component
public final class LongPoll {
    public static final String PARAMETER = "wait";

    private static final String NONE_MATCH = "If-None-Match";
    private static final String MISSING = "0";
    /** {@code Prefer: wait} is in seconds and has no unit (RFC 7240). */
    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,9}");

    private final Watches watches;
    private final Duration maxWait;

    LongPoll(Watches watches, KvProperties settings) {
        this.watches = watches;
        this.maxWait = settings.watch().maxWait();
    }

    /**
     * A requested wait.
     *
     * @param known the client's version of the key
     * @param preferred whether the wait came from the {@code Prefer} header
     */
    public record Wait(Duration duration, Known known, boolean preferred) {}

    /**
     * The states of a key in which the poll keeps waiting.
     *
     * @param revisions wait while the key has one of these revisions
     * @param any wait while the key exists
     * @param missing wait while the key does not exist
     */
    record Known(Set<Long> revisions, boolean any, boolean missing) {
        boolean holds(Optional<StoredValue> found) {
            return found.map(entry -> any || revisions.contains(entry.modRevision())).orElse(missing);
        }
    }

    /**
     * Parses the requested wait, if there is one.
     *
     * @throws ProblemException 400 {@code invalid-request} if the wait is too long or has no {@code If-None-Match}
     */
    public Optional<Wait> of(HttpServletRequest request, QueryParameters query) {
        Optional<String> text = query.text(PARAMETER);
        boolean conditional = request.getHeader(NONE_MATCH) != null;
        if (text.isPresent()) {
            Duration wait = WaitParameter.parse(text.get(), maxWait);
            if (!conditional) {
                throw QueryParameters.invalid("The query parameter 'wait' requires the header If-None-Match. Send the key's"
                        + " last ETag, or \"0\" to wait for the key to be created.");
            }
            return Optional.of(new Wait(wait, known(request), false));
        }
        return conditional ? preferred(request).map(wait -> new Wait(wait, known(request), true)) : Optional.empty();
    }

    /** A server need not honour {@code Prefer} in full, so a wait above the limit is shortened, not rejected. */
    private Optional<Duration> preferred(HttpServletRequest request) {
        return RequestHeaders.preferences(request, "wait")
                .filter(SECONDS.asMatchPredicate())
                .findFirst()
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
                .map(asked -> asked.compareTo(maxWait) > 0 ? maxWait : asked);
    }

    private static Known known(HttpServletRequest request) {
        String header = String.join(",", Collections.list(request.getHeaders(NONE_MATCH)));
        return switch (EntityTags.parse(NONE_MATCH, header)) {
            case EntityTags.Any any -> new Known(Set.of(), true, false);
            case EntityTags.Listed(List<EntityTags.Tag> tags) -> {
                Set<Long> revisions = new HashSet<>();
                for (EntityTags.Tag tag : tags) {
                    OptionalLong revision = tag.comparedWeakly();
                    revision.ifPresent(revisions::add);
                }
                boolean missing = tags.stream().anyMatch(LongPoll::isOfMissingKey);
                yield new Known(revisions, false, missing);
            }
        };
    }

    private static boolean isOfMissingKey(EntityTags.Tag tag) {
        // A compressing proxy may append the encoding's name.
        return tag.opaque().equals(MISSING) || tag.opaque().startsWith(MISSING + "-");
    }

    /** Refuses a wait on a node that cannot serve. Call it before the read barrier. */
    public void admit(Wait wait) {
        if (wait.duration().isPositive()) {
            watches.requireInService();
        }
    }

    /**
     * Waits until the key changes, the time is up or the node stops. This must be the handler's last statement.
     *
     * @param read reads the key as usual
     */
    public void await(Wait wait, Bytes key, HttpServletRequest request, HttpServletResponse response, PendingReply.Step read)
            throws IOException {
        if (wait.preferred()) {
            response.setHeader("Preference-Applied", "wait=" + wait.duration().toSeconds());
        }
        KeyPoll poll = watches.poll(key, wait.known()::holds, wait.duration());
        Parking.drive(request, poll, () -> {
            if (poll.nodeStops()) {
                // This response is still valid, but the next request must go to another node.
                response.setHeader("Connection", "close");
            }
            read.run();
        });
    }
}
