/** An application and its test, as the manual shows them. */
@NullMarked
package io.canvass.spring.manual;

import org.jspecify.annotations.NullMarked;
