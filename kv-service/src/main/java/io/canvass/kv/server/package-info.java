/**
 * The entry point for HTTP requests: Tomcat's settings, the servlet and the dispatcher, {@code KvRoutes}. Handlers belong in
 * the feature packages, which provide them as {@code Endpoints} components.
 */
@NullMarked
package io.canvass.kv.server;

import org.jspecify.annotations.NullMarked;
