/**
 * The state machine: keys, values and revisions in a dedicated RocksDB database. It does not depend on HTTP or Spring.
 *
 * <p>Start at {@link io.canvass.kv.store.KvStore}. {@link io.canvass.kv.store.KeyLayout} describes the column families,
 * and {@link io.canvass.kv.store.StateDirectories} describes the directory.
 *
 * <p>A write goes through {@code CommandBatch}, the class for its kind, such as {@code Keys}, {@code Txns} or {@code Leases},
 * and {@code ApplyBatch}. A read goes through {@code KvQueries} and {@code Queries}. The package {@code model} has the values
 * that both use.
 */
@NullMarked
package io.canvass.kv.store;

import org.jspecify.annotations.NullMarked;
