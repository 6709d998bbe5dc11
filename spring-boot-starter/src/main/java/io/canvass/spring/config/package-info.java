/** Imports and reloads configuration for {@code spring.config.import=canvass:app/}. */
@NullMarked
package io.canvass.spring.config;

import org.jspecify.annotations.NullMarked;
