/**
 * Clients that check what they get, and the tests of overload and of large requests. Start at {@code Workload}.
 */
@NullMarked
package io.canvass.kv.e2e.load;

import org.jspecify.annotations.NullMarked;
