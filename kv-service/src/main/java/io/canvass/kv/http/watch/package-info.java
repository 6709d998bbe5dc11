/**
 * The endpoints that wait for changes to keys. For a watch, read {@code WatchStreams} (the request), {@code EventStreams} (how every
 * stream begins), and then {@code EventWriter} and {@code KeyEvents} (the output). {@code LongPoll} is independent of them.
 */
@NullMarked
package io.canvass.kv.http.watch;

import org.jspecify.annotations.NullMarked;
