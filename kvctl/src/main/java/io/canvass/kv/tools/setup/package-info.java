/** The commands that come before a node's first start. */
@NullMarked
package io.canvass.kv.tools.setup;

import org.jspecify.annotations.NullMarked;
