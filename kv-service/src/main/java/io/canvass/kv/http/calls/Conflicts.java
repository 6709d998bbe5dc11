package io.canvass.kv.http.calls;

import java.util.Optional;

import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.ETagCondition;
import io.canvass.kv.http.request.EntityTags;
import io.canvass.kv.store.model.StoredValue;
import jakarta.servlet.http.HttpServletRequest;

/** Builds 412 responses. They include the key's current state, which saves the client a read. */
public final class Conflicts {
    private Conflicts() {}

    /** How much of the current entry the response includes. */
    public enum Show {
        REVISION,
        VALUE
    }

    /**
     * Replaces the error message if a proxy changed the request's ETag. The usual advice to read the key again would not help
     * then.
     */
    public static Problem explained(Problem unmet, HttpServletRequest request) {
        return ETagCondition.changedTag(request)
                .map(tag -> unmet.withDetail("The tag " + Excerpt.of(tag.toString()) + " in If-Match never matches, because a"
                        + " proxy changed it, probably when compressing the response. Nothing was done. Send If-Match: "
                        + EntityTags.format(tag.changedFrom().orElseThrow()) + "."))
                .orElse(unmet);
    }

    /** @param current the current entry, or empty if the key does not exist */
    public static Problem unmet(Optional<StoredValue> current, Show show) {
        if (current.isEmpty()) {
            return Problem.of(ProblemType.PRECONDITION_FAILED,
                            "The precondition failed because the key does not exist. Nothing was done. To create the key, use"
                                    + " If-None-Match: *.")
                    .withMembers(json -> {
                        json.writeObjectPropertyStart("current");
                        json.writeNumberProperty("revision", 0);
                        json.writeBooleanProperty("exists", false);
                        json.writeEndObject();
                    });
        }
        StoredValue entry = current.get();
        return Problem.of(ProblemType.PRECONDITION_FAILED, "The precondition failed because the key is at revision " + entry.modRevision()
                        + ". Nothing was done. Read the key again, and retry with its current ETag.")
                .withHeader("ETag", EntityTags.format(entry.modRevision()))
                .withMembers(json -> {
                    json.writeObjectPropertyStart("current");
                    json.writeNumberProperty("revision", entry.modRevision());
                    json.writeBooleanProperty("exists", true);
                    if (show == Show.VALUE) {
                        KvJson.value(json, entry.value());
                    }
                    json.writeEndObject();
                });
    }
}
