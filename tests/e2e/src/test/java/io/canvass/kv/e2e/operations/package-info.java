/**
 * Tests of what an operator does: starts, backups, changes of members and upgrades.
 */
@NullMarked
package io.canvass.kv.e2e.operations;

import org.jspecify.annotations.NullMarked;
