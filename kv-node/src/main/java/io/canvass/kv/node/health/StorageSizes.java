package io.canvass.kv.node.health;

import java.util.Map;

/** Approximate bytes on disk for each store ({@code raft}, {@code state}). Implementations must not wait for a hung disk. */
@FunctionalInterface
public interface StorageSizes {
    Map<String, Long> bytes();
}
