/** The manual's example of a filter. */
@NullMarked
package io.canvass.kv.filters;

import org.jspecify.annotations.NullMarked;
