/**
 * {@code kvctl}, the command-line tool in the service's jar. Cluster commands use the HTTP API of any node. Offline
 * commands work directly on a data directory. Neither kind starts Spring.
 *
 * <p>Read {@code Kvctl}, then {@code StatusCommand} as a cluster command and {@code RestoreCommand} as an offline one. {@code cli}
 * has what all commands share, and {@code keys}, {@code migrate} and {@code rollout} have the larger groups of commands.
 */
@NullMarked
package io.canvass.kv.tools;

import org.jspecify.annotations.NullMarked;
