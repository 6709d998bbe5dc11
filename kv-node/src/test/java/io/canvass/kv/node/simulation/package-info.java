/**
 * Runs whole production nodes in the Raft module's simulator, and judges them at their clients. Read {@code NodeRun},
 * then the clients. See docs/design/simulation.md.
 */
@NullMarked
package io.canvass.kv.node.simulation;

import org.jspecify.annotations.NullMarked;
