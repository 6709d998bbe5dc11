/** etcd's Watch service: its messages and watcher IDs. Ordering, progress, rights and limits belong to the service layer. */
@NullMarked
package io.canvass.kv.etcd.watch;

import org.jspecify.annotations.NullMarked;
