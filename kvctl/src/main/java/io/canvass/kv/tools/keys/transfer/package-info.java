/** {@code kvctl export} and {@code kvctl import}, which copy keys between a cluster and a file. */
@NullMarked
package io.canvass.kv.tools.keys.transfer;

import org.jspecify.annotations.NullMarked;
