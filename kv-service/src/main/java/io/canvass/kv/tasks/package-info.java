/** Runs background tasks so that no failure goes unnoticed. */
@NullMarked
package io.canvass.kv.tasks;

import org.jspecify.annotations.NullMarked;
