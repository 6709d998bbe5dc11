/** The API's error types and error values (RFC 9457). Does not depend on servlets or on the other HTTP packages. */
@NullMarked
package io.canvass.kv.http.problem;

import org.jspecify.annotations.NullMarked;
