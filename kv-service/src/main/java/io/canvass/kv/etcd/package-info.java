/** etcd's v3 API, as a thin front on the service layer. This package only switches it on. */
@NullMarked
package io.canvass.kv.etcd;

import org.jspecify.annotations.NullMarked;
