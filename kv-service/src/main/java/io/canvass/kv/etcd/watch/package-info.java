/**
 * etcd's Watch service. Read {@code WatchCall}, the sender of one stream, and then {@code WatchProtocol}, its messages and watcher
 * IDs. Ordering, progress, rights and limits belong to the service layer.
 */
@NullMarked
package io.canvass.kv.etcd.watch;

import org.jspecify.annotations.NullMarked;
