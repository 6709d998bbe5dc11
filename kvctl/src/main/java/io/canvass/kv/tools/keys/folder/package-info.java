/** {@code kvctl push} and {@code pull}, which copy between a folder and a prefix. */
@NullMarked
package io.canvass.kv.tools.keys.folder;

import org.jspecify.annotations.NullMarked;
