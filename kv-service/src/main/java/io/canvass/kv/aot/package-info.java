/** Creates the JVM's ahead-of-time cache (JEP 483, JEP 515), which shortens a node's start and warm-up. */
@NullMarked
package io.canvass.kv.aot;

import org.jspecify.annotations.NullMarked;
