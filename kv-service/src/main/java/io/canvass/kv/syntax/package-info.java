/** The check of configuration files, which {@code kvctl push} and the console share. */
@NullMarked
package io.canvass.kv.syntax;

import org.jspecify.annotations.NullMarked;
