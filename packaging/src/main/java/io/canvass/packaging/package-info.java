/** Steps in the build of the server's jar. */
@NullMarked
package io.canvass.packaging;

import org.jspecify.annotations.NullMarked;
