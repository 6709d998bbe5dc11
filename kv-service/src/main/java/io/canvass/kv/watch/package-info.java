/** {@code WatchHub} reads the change feed on one thread per node, and distributes it to watches and change signals. */
@NullMarked
package io.canvass.kv.watch;

import org.jspecify.annotations.NullMarked;
