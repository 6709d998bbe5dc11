/**
 * An example shop that runs as several instances. It shows live configuration, leader election, a job guarded by a lock, a
 * registry and a rate limit.
 */
@NullMarked
package io.canvass.example;

import org.jspecify.annotations.NullMarked;
