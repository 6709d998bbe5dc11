package io.canvass.client;

import java.util.List;
import java.util.Optional;

/**
 * A part of a range. All pages of a range show the store at one revision.
 *
 * @param revision the store revision that was read
 * @param next the cursor of the next page; empty on the last one
 */
public record Page(long revision, List<Entry> entries, Optional<String> next) {
    /** The cursor is the node's, followed by a dot and the cluster's ID, if the node sends one. */
    static Page of(Reply reply) {
        JsonObject json = reply.json();
        long revision = json.number("revision");
        return new Page(
                revision,
                json.objects("items").stream().map(item -> Entry.of(item, revision)).toList(),
                json.string("next").map(cursor -> cursor + reply.cluster().map(cluster -> "." + cluster).orElse("")));
    }

    /** Makes the request continue at a page's cursor, in that page's cluster. */
    static Request resume(Request request, String cursor) {
        String[] parts = cursor.split("\\.", 2);
        return parts.length == 2 && Request.isClusterId(parts[1])
                ? request.query("cursor", parts[0]).expecting(Optional.of(parts[1]))
                : request.query("cursor", cursor);
    }
}
