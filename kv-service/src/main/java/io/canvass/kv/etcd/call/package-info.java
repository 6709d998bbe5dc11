/** What all calls of the etcd API share: admission, headers, errors and the notation of keys. */
@NullMarked
package io.canvass.kv.etcd.call;

import org.jspecify.annotations.NullMarked;
