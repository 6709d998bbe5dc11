/** Optional tracing of requests, including their calls to other nodes. */
@NullMarked
package io.canvass.kv.tracing;

import org.jspecify.annotations.NullMarked;
