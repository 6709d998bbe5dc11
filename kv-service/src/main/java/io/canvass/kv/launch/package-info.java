/** Checks the Java version before the service starts. */
@NullMarked
package io.canvass.kv.launch;

import org.jspecify.annotations.NullMarked;
