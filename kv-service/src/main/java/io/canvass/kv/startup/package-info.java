/**
 * Puts the node on real disks and ports. {@code ReplicaConfiguration} checks the ports and opens the replica.
 * {@code StartingHttp} answers the probes while a first start waits for other nodes.
 */
@NullMarked
package io.canvass.kv.startup;

import org.jspecify.annotations.NullMarked;
