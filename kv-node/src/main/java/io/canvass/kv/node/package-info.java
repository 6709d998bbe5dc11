/**
 * Puts a node together. {@code Node} lists its parts, and {@code ServiceLayer} those that the APIs call. Spring and the
 * simulator both create a {@code Node}, each on its own {@code Platform}.
 */
@NullMarked
package io.canvass.kv.node;

import org.jspecify.annotations.NullMarked;
