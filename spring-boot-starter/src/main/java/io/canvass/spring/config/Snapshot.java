package io.canvass.spring.config;

import java.util.Map;
import java.util.Optional;

/**
 * The keys of all imported locations at one revision.
 *
 * @param cluster the cluster's identity, if it is known
 * @param texts the values by location and key
 */
record Snapshot(Optional<String> cluster, Map<Location, Map<String, String>> texts) {
    Map<String, String> of(Location location) {
        return texts.getOrDefault(location, Map.of());
    }

    boolean isEmpty() {
        return texts.values().stream().allMatch(Map::isEmpty);
    }
}
