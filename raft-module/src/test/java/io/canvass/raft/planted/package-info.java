/**
 * Injected faults: small, plausible bugs that the unit tests, scripts and simulator must catch. They show that these
 * checks can fail.
 *
 * <p>The faults are text files in {@code src/test/resources/planted}, whose README describes the format. Production
 * code has no hooks for them: a {@link io.canvass.raft.planted.Variant} is compiled from the changed source and loaded
 * by its own class loader.
 */
@NullMarked
package io.canvass.raft.planted;

import org.jspecify.annotations.NullMarked;
