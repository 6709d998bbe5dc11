/**
 * Turns the changes of the store into streams and long polls for both APIs. Start at {@code Watches} for HTTP, and at
 * {@code WatcherStreams} for etcd.
 */
@NullMarked
package io.canvass.kv.service.streams;

import org.jspecify.annotations.NullMarked;
