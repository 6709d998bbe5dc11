/**
 * Cluster administration: membership changes, leadership transfer and alarms. Any node accepts a membership change, and the
 * leader validates and runs it.
 */
@NullMarked
package io.canvass.kv.admin;

import org.jspecify.annotations.NullMarked;
