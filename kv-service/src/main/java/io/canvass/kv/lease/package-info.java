/** Leases, locks and elections: their endpoints, waiting in a queue, and expiry on the leader. */
@NullMarked
package io.canvass.kv.lease;

import org.jspecify.annotations.NullMarked;
