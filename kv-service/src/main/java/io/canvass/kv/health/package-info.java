/** Health probes, reports and metrics, served from memory. */
@NullMarked
package io.canvass.kv.health;

import org.jspecify.annotations.NullMarked;
