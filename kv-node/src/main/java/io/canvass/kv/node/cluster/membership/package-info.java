/**
 * How a node forms, joins and leaves a cluster. See {@code docs/design/replication.md#membership}.
 *
 * <p>Read them in the order of a node's life: {@code NodeBootstrapper}, {@code Discovery}, {@code Joiner}, then
 * {@code Removal}. {@code MembershipController} is the leader's side.
 */
@NullMarked
package io.canvass.kv.node.cluster.membership;

import org.jspecify.annotations.NullMarked;
