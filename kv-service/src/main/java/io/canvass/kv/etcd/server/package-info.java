/** The etcd port: its connections, TLS, the choice between HTTP/1.1 and HTTP/2, and gRPC's framing. */
@NullMarked
package io.canvass.kv.etcd.server;

import org.jspecify.annotations.NullMarked;
