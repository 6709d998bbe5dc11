/** The check of configuration files, which {@code kvctl push} and the console share. */
@NullMarked
package io.canvass.kv.node.support.syntax;

import org.jspecify.annotations.NullMarked;
