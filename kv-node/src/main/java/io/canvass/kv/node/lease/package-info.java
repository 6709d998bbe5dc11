/** The renewal and expiry of leases on the leader, and the wakeups of requests that wait for a lock or election. */
@NullMarked
package io.canvass.kv.node.lease;

import org.jspecify.annotations.NullMarked;
