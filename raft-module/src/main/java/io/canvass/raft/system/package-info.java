/** The limits that the operating system sets for the process. */
@NullMarked
package io.canvass.raft.system;

import org.jspecify.annotations.NullMarked;
