package io.canvass.client;

/**
 * The result of {@link CanvassAdmin#importUnleasedKeys}.
 *
 * @param imported the number of written keys
 * @param skipped the number of keys that had a lease or are locks of ShedLock
 */
public record ImportResult(long imported, long skipped) {}
