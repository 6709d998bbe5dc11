/** Auto-configuration of the client bean, its settings, health indicator and service connections. */
@NullMarked
package io.canvass.spring;

import org.jspecify.annotations.NullMarked;
