/** Declares endpoints, and strictly parses a request's path, query, headers and body. Does not depend on JSON or the cluster. */
@NullMarked
package io.canvass.kv.http.request;

import org.jspecify.annotations.NullMarked;
