package io.canvass.kv.health;

import java.util.Map;

/** Approximate bytes on disk for each store ({@code raft}, {@code state}). Implementations must not block. */
@FunctionalInterface
public interface StorageSizes {
    Map<String, Long> bytes();
}
