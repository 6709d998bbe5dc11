/**
 * Declares endpoints, and strictly parses a request's path, query, headers and body. Does not depend on JSON or the cluster.
 *
 * <p>Read {@code Endpoint} and {@code Access} first, then {@code PendingReply} and {@code Parking} for handlers that wait. The
 * parsers stand alone.
 */
@NullMarked
package io.canvass.kv.http.request;

import org.jspecify.annotations.NullMarked;
