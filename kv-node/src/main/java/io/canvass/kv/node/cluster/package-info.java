/**
 * The cluster as a whole. {@code membership} is what nodes do by themselves to form, join and leave it. {@code control}
 * runs an operator's requests, and {@code reports} merges what the members say about themselves.
 */
@NullMarked
package io.canvass.kv.node.cluster;

import org.jspecify.annotations.NullMarked;
