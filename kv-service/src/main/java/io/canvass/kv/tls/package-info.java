/** Loading, reloading and expiry monitoring of this node's certificates. */
@NullMarked
package io.canvass.kv.tls;

import org.jspecify.annotations.NullMarked;
