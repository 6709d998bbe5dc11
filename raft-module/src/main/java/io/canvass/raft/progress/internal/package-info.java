/** Types that Canvass's own modules share. They are not part of the library's API, and any release may change them. */
@NullMarked
package io.canvass.raft.progress.internal;

import org.jspecify.annotations.NullMarked;
