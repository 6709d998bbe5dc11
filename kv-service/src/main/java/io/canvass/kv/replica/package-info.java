/**
 * Connects the state machine to the Raft module. It forwards writes to the leader and runs background tasks such as
 * lease expiry, history compaction and replica checks.
 */
@NullMarked
package io.canvass.kv.replica;

import org.jspecify.annotations.NullMarked;
