/** Decides when the leader makes a backup, and reports the outcome. */
@NullMarked
package io.canvass.kv.node.maintenance.backup.schedule;

import org.jspecify.annotations.NullMarked;
