/**
 * Waits for locks and elections.
 *
 * <p>The store keeps the queues of the HTTP API: read {@code Queues}, then {@code QueueWait}. An etcd lock is a prefix whose
 * oldest key wins: read {@code KeyLocks}, {@code KeyClaims}, {@code KeyWait}, then {@code KeyQueue}.
 */
@NullMarked
package io.canvass.kv.node.service.locks;

import org.jspecify.annotations.NullMarked;
