/**
 * Cluster administration: membership changes, leadership transfer and alarms. Any node accepts a membership change, and the
 * leader validates and runs it.
 *
 * <p>Read {@code ClusterAdmin}, then {@code RoutedAdmin}, {@code LeaderAdmin} and {@code ChangePlanner}. For alarms, start at
 * {@code ClusterAlarms}.
 */
@NullMarked
package io.canvass.kv.node.cluster.control;

import org.jspecify.annotations.NullMarked;
