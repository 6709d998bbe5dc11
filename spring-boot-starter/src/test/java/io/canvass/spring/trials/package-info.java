/** Seeded random tests of the client's and the starter's promises, against real nodes. */
@NullMarked
package io.canvass.spring.trials;

import org.jspecify.annotations.NullMarked;
