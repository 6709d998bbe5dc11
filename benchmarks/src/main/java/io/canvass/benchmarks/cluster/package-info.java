/** Starts, loads and stops local three-node clusters of Canvass and etcd. */
@NullMarked
package io.canvass.benchmarks.cluster;

import org.jspecify.annotations.NullMarked;
