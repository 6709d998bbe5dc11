/** The program behind {@code bin/bench}. */
@NullMarked
package io.canvass.benchmarks;

import org.jspecify.annotations.NullMarked;
