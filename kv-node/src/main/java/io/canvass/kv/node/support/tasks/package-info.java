/** Runs background tasks so that no failure goes unnoticed, and reports the progress of long work. */
@NullMarked
package io.canvass.kv.node.support.tasks;

import org.jspecify.annotations.NullMarked;
