/** The etcd port: its connections, TLS, the choice between gRPC and HTTP/1.1, and gRPC's transport. */
@NullMarked
package io.canvass.kv.etcd.server;

import org.jspecify.annotations.NullMarked;
