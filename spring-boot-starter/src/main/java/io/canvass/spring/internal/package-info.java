/** What the starter's packages share. Applications must not use it, because any release may change it. */
@NullMarked
package io.canvass.spring.internal;

import org.jspecify.annotations.NullMarked;
