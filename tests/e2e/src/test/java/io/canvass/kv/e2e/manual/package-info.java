/**
 * Tests that run the manual's commands as they are written.
 */
@NullMarked
package io.canvass.kv.e2e.manual;

import org.jspecify.annotations.NullMarked;
