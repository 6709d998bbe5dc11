/**
 * Puts a node together. {@code Node} lists its parts, and {@code ServiceLayer} those that the APIs call. Spring and the
 * simulator both create a {@code Node}, each on its own {@code Platform}.
 *
 * <p>From the bottom up, its packages are {@code support}, {@code config}, {@code replication}, {@code security},
 * {@code lease}, {@code watch}, {@code maintenance}, {@code cluster}, {@code service} and {@code health}.
 */
@NullMarked
package io.canvass.kv.node;

import org.jspecify.annotations.NullMarked;
