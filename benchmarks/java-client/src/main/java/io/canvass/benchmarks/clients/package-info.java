/** The Java clients that {@code bin/bench compare} measures. They are kept apart, so that the default build does not need jetcd. */
package io.canvass.benchmarks.clients;
