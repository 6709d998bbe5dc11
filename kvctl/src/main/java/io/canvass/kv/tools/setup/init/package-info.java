/**
 * {@code kvctl init}: the certificates, settings and first token of a secured cluster. Only {@code AskedNodes}
 * contacts nodes.
 */
@NullMarked
package io.canvass.kv.tools.setup.init;

import org.jspecify.annotations.NullMarked;
