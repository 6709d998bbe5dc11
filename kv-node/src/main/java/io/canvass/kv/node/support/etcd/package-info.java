/** etcd's notation of keys and permissions, which the etcd port and {@code kvctl migrate-etcd} share. */
@NullMarked
package io.canvass.kv.node.support.etcd;

import org.jspecify.annotations.NullMarked;
