/** Optional tracing of requests, including their calls to other nodes. */
@NullMarked
package io.canvass.kv.node.support.tracing;

import org.jspecify.annotations.NullMarked;
