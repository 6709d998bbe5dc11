/**
 * Connects request handlers to the cluster: writes, read consistency, idempotency and waits, and the headers and error
 * responses that report their results. Calls block the request's virtual thread.
 */
@NullMarked
package io.canvass.kv.http.calls;

import org.jspecify.annotations.NullMarked;
