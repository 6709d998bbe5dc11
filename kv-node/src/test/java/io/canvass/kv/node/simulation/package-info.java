/**
 * Runs whole production nodes in the Raft module's simulator, and judges them at their clients. Read {@code NodeRun},
 * then the clients.
 *
 * <p>The store is the real one. The log's disk, the sockets and the APIs are replaced, and clients send no idempotency
 * keys. A seed chooses one kind of run: a storm of all faults, after which all must recover within a minute; short
 * pauses, which must move nothing; a slow node; broken links; or one fault after another while an operator works. A run
 * of a year skips idle time, and {@code Footprint} checks that nothing keeps growing. Its log time ages by only a few
 * hours.
 *
 * <p>These parts stay outside, and have tests of their own: Tomcat, the etcd port's handlers and gRPC's transport, so
 * no run reaches the limits on connections and memory; discovery, restores and healing; RocksDB's threads and the
 * upkeep of its files; and the archives of backups. Reads of the store neither hang nor fail.
 */
@NullMarked
package io.canvass.kv.node.simulation;

import org.jspecify.annotations.NullMarked;
