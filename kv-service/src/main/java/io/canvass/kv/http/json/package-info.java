/** Reads and writes the API's JSON and NDJSON. Does not depend on the cluster. */
@NullMarked
package io.canvass.kv.http.json;

import org.jspecify.annotations.NullMarked;
