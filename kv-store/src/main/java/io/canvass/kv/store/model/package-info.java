/**
 * The store's values and the rules for commands. Nothing here reads the database.
 *
 * <p>For data, read {@code KeySpan}, {@code StoredValue} and {@code RangeQuery}. For commands, read {@code Commands},
 * {@code Validity} and {@code ApplyLimits}. For rights, read {@code AuthState} and {@code CommandNeeds}.
 */
@NullMarked
package io.canvass.kv.store.model;

import org.jspecify.annotations.NullMarked;
