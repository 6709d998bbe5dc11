/**
 * Backup, restore and disaster recovery. This package does not depend on HTTP.
 *
 * <ul>
 *   <li>{@link io.canvass.kv.backup.SnapshotFormat} defines the backup file.
 *   <li>{@link io.canvass.kv.backup.Backups} creates one from a running node.
 *   <li>{@link io.canvass.kv.backup.SnapshotCheck} verifies one.
 *   <li>{@link io.canvass.kv.backup.Restore} starts a new cluster from one.
 *   <li>{@link io.canvass.kv.backup.SoleSurvivor} recovers a cluster that has lost its majority.
 *   <li>{@link io.canvass.kv.backup.EtcdSnapshot} writes a file that etcd restores.
 * </ul>
 */
@NullMarked
package io.canvass.kv.backup;

import org.jspecify.annotations.NullMarked;
