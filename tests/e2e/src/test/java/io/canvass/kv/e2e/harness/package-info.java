/**
 * Starts nodes, and reaches their ports, disks and links. Read {@code LocalNode} and {@code LocalCluster}, then
 * {@code ZonedCluster}.
 */
@NullMarked
package io.canvass.kv.e2e.harness;

import org.jspecify.annotations.NullMarked;
