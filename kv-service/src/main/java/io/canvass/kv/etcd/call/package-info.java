/**
 * What all calls of the etcd API share: admission, headers, errors and the notation of keys.
 *
 * <p>Handlers use {@code Calls}. To follow a call, read {@code Exchanges}, {@code Exchange} and {@code AdmittedCalls}.
 * {@code Statuses} turns refusals into etcd's errors.
 */
@NullMarked
package io.canvass.kv.etcd.call;

import org.jspecify.annotations.NullMarked;
