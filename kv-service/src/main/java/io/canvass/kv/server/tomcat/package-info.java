/**
 * Adapts Tomcat. Start at {@code TomcatSettings}, which installs the valves and {@code OpenHttp11Protocol}. Then read the
 * package {@code connection}, and last {@code fast}.
 */
@NullMarked
package io.canvass.kv.server.tomcat;

import org.jspecify.annotations.NullMarked;
