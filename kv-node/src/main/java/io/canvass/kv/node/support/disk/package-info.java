/** Monitors free disk space and writes small files durably. Does not depend on what is stored. */
@NullMarked
package io.canvass.kv.node.support.disk;

import org.jspecify.annotations.NullMarked;
