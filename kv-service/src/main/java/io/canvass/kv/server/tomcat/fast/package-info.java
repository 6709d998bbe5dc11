/**
 * The fast path for requests on one key, for renewals, and for requests that wait. It replaces Tomcat's processor, and
 * runs the usual routes and handlers.
 *
 * <p>Tomcat accepts connections and performs the TLS handshake. Between two requests, {@code LendingEndpoint} looks at the next
 * one. If {@code SimpleRequest} accepts it, the connection is lent to an {@code EventLoop}. The loop returns the connection when
 * another kind of request arrives, or when it is idle. Bytes stay in Tomcat's read buffer until a request is accepted, so Tomcat
 * sees everything else exactly as it was sent.
 *
 * <p>A {@code WaitingRequest} uses no loop. It borrows the connection for one request, and runs its steps on virtual threads.
 */
@NullMarked
package io.canvass.kv.server.tomcat.fast;

import org.jspecify.annotations.NullMarked;
