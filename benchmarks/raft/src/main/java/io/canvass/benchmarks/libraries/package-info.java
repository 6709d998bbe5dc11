/** One adapter for each Raft library in {@code bin/bench raft}. */
@NullMarked
package io.canvass.benchmarks.libraries;

import org.jspecify.annotations.NullMarked;
