package io.canvass.benchmarks.compare;

import java.io.IOException;

/** A part of a benchmark. */
interface Step {
    void run() throws IOException, InterruptedException;
}
