package io.canvass.client;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

/**
 * One write in a key's history. Two versions are equal if their revisions and values are.
 *
 * @param value empty if the write deleted the key
 * @param author the principal's name; empty without authentication, for an expiry, and if there is no time
 * @param time by the clock of the node that received the write; empty if the cluster had a member of an older release
 */
public record KeyVersion(long revision, Optional<Entry> value, Optional<String> author, Optional<Instant> time) {
    /** Creates a version without an author and a time. */
    public KeyVersion(long revision, Optional<Entry> value) {
        this(revision, value, Optional.empty(), Optional.empty());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyVersion version && revision == version.revision && value.equals(version.value);
    }

    @Override
    public int hashCode() {
        return Objects.hash(revision, value);
    }
}
