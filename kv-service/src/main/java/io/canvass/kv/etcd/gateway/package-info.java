/** etcd's JSON gateway: HTTP/1.1 requests become calls of the same handlers that serve gRPC. */
@NullMarked
package io.canvass.kv.etcd.gateway;

import org.jspecify.annotations.NullMarked;
