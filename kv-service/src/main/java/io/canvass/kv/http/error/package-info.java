/** Sends the error responses for handlers, Spring and Tomcat, and serves the pages that explain the problem types. */
@NullMarked
package io.canvass.kv.http.error;

import org.jspecify.annotations.NullMarked;
