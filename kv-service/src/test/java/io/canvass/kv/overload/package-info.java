/** A load generator for {@code ShortOverload}. It runs tens of thousands of clients on one thread, because it shares the machine. */
@NullMarked
package io.canvass.kv.overload;

import org.jspecify.annotations.NullMarked;
