/** Care for the stored data: {@code backup} keeps copies elsewhere, and {@code state} keeps this node's own intact. */
@NullMarked
package io.canvass.kv.node.maintenance;

import org.jspecify.annotations.NullMarked;
