/** Adds request IDs to log lines. */
@NullMarked
package io.canvass.kv.logging;

import org.jspecify.annotations.NullMarked;
