package io.canvass.client;

import java.util.Optional;

/**
 * One write in a key's history.
 *
 * @param value empty if the write deleted the key
 */
public record KeyVersion(long revision, Optional<Entry> value) {}
