/**
 * Applies a request's rights and budgets to the watch engine. Reading order:
 *
 * <ul>
 *   <li>{@code /v1}: {@code Watches} opens a watch, {@code KeyStream} sends it to {@code StreamEvents}, and
 *       {@code StreamMonitor} runs the stream's watches.
 *       {@code QueueStream} streams a lock, and {@code KeyPoll} is a long poll.
 *   <li>etcd's API: {@code WatcherStreams} opens a {@code WatcherStream}.
 * </ul>
 */
@NullMarked
package io.canvass.kv.node.service.streams;

import org.jspecify.annotations.NullMarked;
