/** Runs background tasks so that no failure goes unnoticed, and reports the progress of long work. */
@NullMarked
package io.canvass.kv.tasks;

import org.jspecify.annotations.NullMarked;
