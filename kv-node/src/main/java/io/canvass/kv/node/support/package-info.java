/** Small tools for the other packages. Nothing here knows of replication or of the settings. */
@NullMarked
package io.canvass.kv.node.support;

import org.jspecify.annotations.NullMarked;
