/** Maintains the state: compares replicas, scrubs files, compacts history, and heals a damaged state from a peer. */
@NullMarked
package io.canvass.kv.node.maintenance.state;

import org.jspecify.annotations.NullMarked;
