/**
 * The comparison with etcd that {@code bin/bench} starts. Read {@code Rows}, then {@code Comparison}. benchmarks/README.md describes
 * the method.
 */
@NullMarked
package io.canvass.kv.e2e.benchmark;

import org.jspecify.annotations.NullMarked;
