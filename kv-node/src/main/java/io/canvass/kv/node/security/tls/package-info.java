/** Loading, reloading and expiry monitoring of this node's certificates. */
@NullMarked
package io.canvass.kv.node.security.tls;

import org.jspecify.annotations.NullMarked;
