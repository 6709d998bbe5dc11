/** What the operating system grants the process: descriptors, and time to run. */
@NullMarked
package io.canvass.raft.system;

import org.jspecify.annotations.NullMarked;
