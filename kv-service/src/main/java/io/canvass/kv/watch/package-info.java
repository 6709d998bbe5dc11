/**
 * Watches and long polls. {@code WatchHub} reads the change feed on one thread per node and distributes it to subscribers.
 * {@code WatchStreams} and {@code LongPoll} deliver the changes over HTTP.
 */
@NullMarked
package io.canvass.kv.watch;

import org.jspecify.annotations.NullMarked;
