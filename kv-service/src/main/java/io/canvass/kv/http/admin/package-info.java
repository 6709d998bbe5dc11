/** The endpoints that manage the cluster: members, leadership, alarms, snapshots and compaction. */
@NullMarked
package io.canvass.kv.http.admin;

import org.jspecify.annotations.NullMarked;
