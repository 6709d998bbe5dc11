package io.canvass.client;

import java.time.Instant;
import java.util.Optional;

/**
 * A {@link KeyVersion} with who wrote it and when.
 *
 * @param value empty if the write deleted the key
 * @param author the principal's name; empty without authentication, for an expiry, and if there is no time
 * @param time by the clock of the node that received the write; empty if the version was stored without one
 */
public record AuthoredVersion(long revision, Optional<Entry> value, Optional<String> author, Optional<Instant> time) {}
