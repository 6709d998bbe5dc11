/** The settings, their validation, and values derived from them. */
@NullMarked
package io.canvass.kv.config;

import org.jspecify.annotations.NullMarked;
