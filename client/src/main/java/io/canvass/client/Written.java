package io.canvass.client;

import java.util.Optional;

/**
 * The result of a write.
 *
 * @param revision the store revision that the write created
 * @param createRevision the revision that created the key
 * @param version the number of writes since the key was created, starting at 1
 * @param lease the ID of the lease that the key is attached to
 */
public record Written(long revision, long createRevision, long version, Optional<String> lease) {
    static Written of(JsonObject json) {
        return new Written(
                json.number("revision"), json.number("createRevision"), json.number("version"), json.string("lease"));
    }
}
