/** The endpoints that wait for changes to keys: watch streams and long polls. */
@NullMarked
package io.canvass.kv.http.watch;

import org.jspecify.annotations.NullMarked;
