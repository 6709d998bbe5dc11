package io.canvass.client;

import java.util.List;

/**
 * One level of a hierarchy of keys.
 *
 * @param revision the store revision that was read
 * @param entries the keys that have no separator after the prefix
 * @param folders the other keys, each cut after that separator, without duplicates
 */
public record KeyFolder(long revision, List<Entry> entries, List<String> folders) {}
