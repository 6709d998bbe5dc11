/** The commands of kvctl for single roles and tokens. */
@NullMarked
package io.canvass.kv.tools.auth;

import org.jspecify.annotations.NullMarked;
