/** etcd's logins, users and roles. */
@NullMarked
package io.canvass.kv.etcd.auth;

import org.jspecify.annotations.NullMarked;
