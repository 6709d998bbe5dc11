/** The calls of the etcd API that concern the cluster and not its keys: members, maintenance, authentication and health. */
@NullMarked
package io.canvass.kv.etcd.cluster;

import org.jspecify.annotations.NullMarked;
