/**
 * Limits what Tomcat's connections hold. {@code BoundedEndpoint} limits their number and their threads, and closes the one that
 * has been idle longest when a new one needs its place. A connection that waits gives up its buffers: {@code LeanChannel} drops
 * those of the socket, and {@code LeanProcessor} those of the request. {@code Stalls} limits what remains with slow clients.
 */
@NullMarked
package io.canvass.kv.server.tomcat.connection;

import org.jspecify.annotations.NullMarked;
