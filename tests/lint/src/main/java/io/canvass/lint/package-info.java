/** Runs Error Prone and NullAway. */
@NullMarked
package io.canvass.lint;

import org.jspecify.annotations.NullMarked;
