/**
 * The timers, renewal and expiry of leases on the leader, and the wakeups of requests that wait for a lock or election.
 * Read {@code LeaseClock} first. The leases themselves are in the store, which knows no time.
 */
@NullMarked
package io.canvass.kv.node.lease;

import org.jspecify.annotations.NullMarked;
