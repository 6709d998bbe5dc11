/**
 * {@code kvctl migrate-etcd}.
 *
 * <p>Read {@code MigrateCommand}, and then its phases: {@code EtcdCopy}, {@code EtcdFollower} and {@code CutOver}. They read from
 * {@code EtcdSource}, and write to {@code MigrationTarget}. {@code DryRun} looks for obstacles beforehand, and {@code LeaseHolders}
 * for forgotten programs at the end.
 */
@NullMarked
package io.canvass.kv.tools.migrate;

import org.jspecify.annotations.NullMarked;
