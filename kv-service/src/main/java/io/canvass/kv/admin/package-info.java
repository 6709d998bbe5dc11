/**
 * Cluster administration: membership changes, leadership transfer, alarms, snapshots and compaction, with their HTTP
 * endpoints. Any node accepts a membership change, and the leader validates and runs it.
 */
@NullMarked
package io.canvass.kv.admin;

import org.jspecify.annotations.NullMarked;
