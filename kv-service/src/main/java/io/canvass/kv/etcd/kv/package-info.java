/** etcd's KV service: ranges, writes, transactions and compaction. */
@NullMarked
package io.canvass.kv.etcd.kv;

import org.jspecify.annotations.NullMarked;
