/** The comparison benchmarks, their performance targets and the report. */
@NullMarked
package io.canvass.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
