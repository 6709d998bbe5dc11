/**
 * End-to-end tests that control node processes through HTTP and signals. Failsafe runs them ({@code *IT}) after the jar
 * is packaged. They avoid the service's own code, so that they do not share its bugs.
 */
@NullMarked
package io.canvass.kv.e2e;

import org.jspecify.annotations.NullMarked;
