/** A node with Spring Security on its class path. */
@NullMarked
package io.canvass.security;

import org.jspecify.annotations.NullMarked;
