/** etcd's Lease service. */
@NullMarked
package io.canvass.kv.etcd.lease;

import org.jspecify.annotations.NullMarked;
