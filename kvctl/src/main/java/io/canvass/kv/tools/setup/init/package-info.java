/** {@code kvctl init}: the certificates, settings and first token of a secured cluster. Nothing here contacts a node. */
@NullMarked
package io.canvass.kv.tools.setup.init;

import org.jspecify.annotations.NullMarked;
