/**
 * Sends the same random calls to a real etcd and to Canvass, and compares the answers and events as JSON trees.
 * {@link io.canvass.kv.etcd.differential.Answers} removes what two correct servers may answer differently, and
 * {@link io.canvass.kv.etcd.differential.KnownDifferences} lists every other exception.
 */
@NullMarked
package io.canvass.kv.etcd.differential;

import org.jspecify.annotations.NullMarked;
