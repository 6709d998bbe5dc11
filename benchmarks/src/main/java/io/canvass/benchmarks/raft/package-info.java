/** The harness that drives a Raft library in a separate JVM. The adapters are in the module {@code benchmarks/raft}. */
@NullMarked
package io.canvass.benchmarks.raft;

import org.jspecify.annotations.NullMarked;
