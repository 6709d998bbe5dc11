/**
 * {@code kvctl access apply}. {@code AccessFile} reads the declaration and its tokens, and the node plans the changes.
 */
@NullMarked
package io.canvass.kv.tools.auth.declared;

import org.jspecify.annotations.NullMarked;
