/** Checks the Java version before the service starts. */
@NullMarked
package io.canvass.launch;

import org.jspecify.annotations.NullMarked;
