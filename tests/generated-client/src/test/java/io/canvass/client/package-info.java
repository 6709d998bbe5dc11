/** Tests of a client generated from the OpenAPI description. */
@NullMarked
package io.canvass.client;

import org.jspecify.annotations.NullMarked;
