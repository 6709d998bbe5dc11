/**
 * Sends valid, corrupted and random data to a node's HTTP and peer ports, and checks invariants. Each connection has
 * its own seed, so it can be replayed alone. {@code scripts/fuzz} runs this package on the node's class path, without a
 * test framework.
 */
@NullMarked
package io.canvass.kv.fuzz;

import org.jspecify.annotations.NullMarked;
