/** Serves the console: static files that call only the public API. Nothing here has rights or reads the store. */
@NullMarked
package io.canvass.kv.console;

import org.jspecify.annotations.NullMarked;
