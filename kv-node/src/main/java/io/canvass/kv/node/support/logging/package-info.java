/** Adds request IDs to log lines, and keeps log calls from blocking. */
@NullMarked
package io.canvass.kv.node.support.logging;

import org.jspecify.annotations.NullMarked;
