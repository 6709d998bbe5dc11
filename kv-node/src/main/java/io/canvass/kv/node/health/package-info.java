/**
 * Health probes, reports and metrics, served from memory.
 *
 * <p>For probes, read {@code NodeHealth}, then {@code Outage}. For reports, read {@code RaftEndpoint}. Each class whose
 * name ends in {@code Meters} stands alone.
 */
@NullMarked
package io.canvass.kv.node.health;

import org.jspecify.annotations.NullMarked;
