/**
 * Backup, restore and disaster recovery. This package does not depend on HTTP.
 *
 * <ul>
 *   <li>{@link io.canvass.kv.node.maintenance.backup.SnapshotFormat} defines the backup file.
 *   <li>{@link io.canvass.kv.node.maintenance.backup.Backups} creates one from a running node.
 *   <li>{@link io.canvass.kv.node.maintenance.backup.SnapshotCheck} verifies one.
 *   <li>{@link io.canvass.kv.node.maintenance.backup.Restore} starts a new cluster from one.
 *   <li>{@link io.canvass.kv.node.maintenance.backup.SoleSurvivor} recovers a cluster that has lost its majority.
 *   <li>{@link io.canvass.kv.node.maintenance.backup.EtcdSnapshot} writes a file that etcd restores.
 * </ul>
 */
@NullMarked
package io.canvass.kv.node.maintenance.backup;

import org.jspecify.annotations.NullMarked;
