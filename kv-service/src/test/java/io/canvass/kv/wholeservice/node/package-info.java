/**
 * Tests of the node's parts that need the whole service: its HTTP port, its {@code application.yaml} or its libraries.
 * Any other test of those parts belongs in {@code kv-node}.
 */
@NullMarked
package io.canvass.kv.wholeservice.node;

import org.jspecify.annotations.NullMarked;
