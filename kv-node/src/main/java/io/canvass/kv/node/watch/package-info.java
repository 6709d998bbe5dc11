/**
 * The watch engine of both APIs. It knows no requests or rights. Reading order:
 *
 * <ol>
 *   <li>{@code WatchGroup} has the {@code Watcher}s of one stream, and returns a {@code Delivery} for each poll.
 *   <li>{@code WatchHub} reads the change feed once, finds the watchers in a {@code SubscriptionIndex}, and fills each
 *       {@code GroupQueue}.
 *   <li>{@code Batch} divides some revisions among a group's watchers.
 *   <li>{@code CatchUp} reads history for watchers that are behind. Its {@code FeedPlan} skips other keys' changes,
 *       with the node's {@code ChangeScans}.
 * </ol>
 *
 * <p>{@code GroupProgress} answers etcd's requests for progress. {@code ChangeSignal} wakes long polls and the streams of locks.
 */
@NullMarked
package io.canvass.kv.node.watch;

import org.jspecify.annotations.NullMarked;
