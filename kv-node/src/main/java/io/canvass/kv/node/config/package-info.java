/**
 * The settings, their validation, and values derived from them.
 *
 * <p>Read {@code KvProperties} and {@code SettingsCheck} first. {@code ClusterPlan}, {@code MemoryPlan} and {@code Capacity}
 * follow from the settings.
 */
@NullMarked
package io.canvass.kv.node.config;

import org.jspecify.annotations.NullMarked;
