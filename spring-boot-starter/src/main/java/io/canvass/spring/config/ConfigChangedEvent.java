package io.canvass.spring.config;

import java.util.Set;

/**
 * Published after a change was applied to the environment and to the properties beans. Events for one prefix arrive in order.
 *
 * @param prefix the imported prefix, such as {@code app/}
 * @param revision the store revision
 * @param properties the names of the properties that were added, changed or deleted
 */
public record ConfigChangedEvent(String prefix, long revision, Set<String> properties) {}
