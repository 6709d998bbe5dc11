/** {@code kvctl check-settings}: finds what would stop a node's start, without starting one. */
@NullMarked
package io.canvass.kv.tools.setup.check;

import org.jspecify.annotations.NullMarked;
