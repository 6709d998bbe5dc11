/** What the handlers share in calling the service layer: its options in requests, and its results in responses. */
@NullMarked
package io.canvass.kv.http.calls;

import org.jspecify.annotations.NullMarked;
