/**
 * The state machine: keys, values and revisions in a dedicated RocksDB database. It does not depend on HTTP or Spring.
 *
 * <p>Start at {@link io.canvass.kv.store.KvStore}. {@link io.canvass.kv.store.KeyLayout} describes the column families,
 * and {@link io.canvass.kv.store.StateDirectories} describes the directory.
 *
 * <p>A write goes through {@code CommandBatch}, the class for its kind, such as {@code Keys}, {@code Txns} or {@code Leases},
 * and {@code ApplyBatch}. A read goes through {@code KvQueries} and {@code Queries}. The package {@code model} has the values
 * that both use.
 *
 * <p>The other classes share one package, so that only the store can reach its rows. They have eight subjects:
 *
 * <ul>
 *   <li>Keys and transactions: {@code Keys}, {@code Txns}, {@code Counters}.
 *   <li>Leases and locks: {@code Leases}, {@code Expiry}, {@code Locks}.
 *   <li>Roles and principals: {@code Auth}.
 *   <li>Stored results for idempotency keys: {@code AtMostOnce}, {@code ResultQueue}.
 *   <li>Ranges, counts and usage: {@code Ranges}, {@code KeyWalk}, {@code CountTable}, {@code Usage}.
 *   <li>History and its compaction: {@code Histories}, {@code PastKeys}, {@code Reclaimer}.
 *   <li>RocksDB's files: {@code Database}, {@code FileUpkeep}, {@code StateSpace}, {@code Scrub}.
 *   <li>Copies, restores and migrations from etcd: {@code StateCopies}, {@code Restarts}, {@code Migration}.
 * </ul>
 */
@NullMarked
package io.canvass.kv.store;

import org.jspecify.annotations.NullMarked;
