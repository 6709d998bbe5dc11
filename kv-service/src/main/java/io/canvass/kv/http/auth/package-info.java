/**
 * The gate that authorizes every request, and the endpoints for tokens, certificates, roles and the audit log.
 * {@link io.canvass.kv.node.security.Security} defines what rights mean.
 */
@NullMarked
package io.canvass.kv.http.auth;

import org.jspecify.annotations.NullMarked;
