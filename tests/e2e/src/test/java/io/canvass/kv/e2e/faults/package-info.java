/**
 * Tests that break processes, disks and networks. Start at {@code GuaranteesIT}, then read {@code FaultTable}.
 */
@NullMarked
package io.canvass.kv.e2e.faults;

import org.jspecify.annotations.NullMarked;
