/**
 * The endpoints for keys: single reads and writes, history, ranges, transactions, batches, counters, import and export.
 *
 * <p>A PUT goes from {@code server.KvRoutes} to {@code KvWrites}, which builds the command. {@code node.service.Writes}
 * checks and replicates it, and {@code KvWrites} turns the result into the response.
 */
@NullMarked
package io.canvass.kv.http.keys;

import org.jspecify.annotations.NullMarked;
