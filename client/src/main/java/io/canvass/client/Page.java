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
    static Page of(JsonObject json) {
        long revision = json.number("revision");
        return new Page(
                revision,
                json.objects("items").stream().map(item -> Entry.of(item, revision)).toList(),
                json.string("next"));
    }
}
