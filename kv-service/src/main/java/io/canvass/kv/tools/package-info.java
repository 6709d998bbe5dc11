/**
 * {@code kvctl}, the command-line tool in the service's jar. Cluster commands use the HTTP API of any node. Offline
 * commands work directly on a data directory. Neither kind starts Spring.
 */
@NullMarked
package io.canvass.kv.tools;

import org.jspecify.annotations.NullMarked;
