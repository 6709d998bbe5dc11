/**
 * Runs the scripts in {@code src/test/resources/raft}. A script controls every event of a few production nodes, on a
 * simulated disk and network. The nodes' actions are compared with the script's transcript.
 */
@NullMarked
package io.canvass.raft.script;

import org.jspecify.annotations.NullMarked;
