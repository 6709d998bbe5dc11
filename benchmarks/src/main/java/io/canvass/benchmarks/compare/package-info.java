/** The rows of the comparison, their targets and the report. */
@NullMarked
package io.canvass.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
