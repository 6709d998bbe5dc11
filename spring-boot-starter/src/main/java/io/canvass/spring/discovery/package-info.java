/** Service registration and discovery for Spring Cloud. */
@NullMarked
package io.canvass.spring.discovery;

import org.jspecify.annotations.NullMarked;
