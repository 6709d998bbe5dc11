/**
 * Declared roles, tokens and certificates.
 *
 * <p>{@code DeclaredAccess} checks a {@code Declaration} with {@code DeclarationCheck}, and writes the commands of its
 * {@code AccessPlan}.
 */
@NullMarked
package io.canvass.kv.node.service.access;

import org.jspecify.annotations.NullMarked;
