/**
 * Authentication, authorization and auditing. This package reads roles and principals from the store and is independent
 * of the transport. Every entry point must check access through {@link io.canvass.kv.node.security.Security}.
 */
@NullMarked
package io.canvass.kv.node.security;

import org.jspecify.annotations.NullMarked;
