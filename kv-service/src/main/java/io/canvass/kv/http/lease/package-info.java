/** The endpoints for leases, locks and elections. */
@NullMarked
package io.canvass.kv.http.lease;

import org.jspecify.annotations.NullMarked;
