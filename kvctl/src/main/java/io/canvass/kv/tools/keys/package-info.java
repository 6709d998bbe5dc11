/**
 * The commands for keys, leases and locks. Listings print the API's pages, and commands for single keys use the Java client.
 *
 * <p>Read {@code StoreCommand}, and {@code GetCommand} as an example. {@code WatchCommand} prints with {@code ChangePrinter}.
 * {@code LockCommand} runs its program as a {@code ProcessTree}, which a {@code Watchdog} ends if kvctl dies.
 */
@NullMarked
package io.canvass.kv.tools.keys;

import org.jspecify.annotations.NullMarked;
