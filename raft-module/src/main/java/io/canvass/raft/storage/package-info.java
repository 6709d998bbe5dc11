/**
 * The Raft store: the log, epoch, vote and identity in one RocksDB database. It uses the core's value types but no
 * protocol logic. Every write is synced.
 *
 * <p>Start at {@link io.canvass.raft.storage.RocksRaftStore}. Only {@code LogDatabase} opens the database, and only
 * {@code BatchWriter} writes to it while a replica runs. {@code LogReclaimer} frees disk space without changing the
 * contents. See {@code docs/design/storage.md}.
 */
@NullMarked
package io.canvass.raft.storage;

import org.jspecify.annotations.NullMarked;
