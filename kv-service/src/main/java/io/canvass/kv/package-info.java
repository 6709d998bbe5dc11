/** The Spring Boot service. {@link io.canvass.kv.CanvassApplication} is its entry point. */
@NullMarked
package io.canvass.kv;

import org.jspecify.annotations.NullMarked;
