/** etcd's JSON gateway: HTTP requests become calls of the same handlers that serve gRPC. */
@NullMarked
package io.canvass.kv.etcd.gateway;

import org.jspecify.annotations.NullMarked;
