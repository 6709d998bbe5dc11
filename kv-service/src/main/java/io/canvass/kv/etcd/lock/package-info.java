/** etcd's Lock and Election services. */
@NullMarked
package io.canvass.kv.etcd.lock;

import org.jspecify.annotations.NullMarked;
