/**
 * {@code kvctl migrate-etcd}.
 *
 * <p>Read {@code MigrateCommand}, and then its phases: {@code EtcdCopy}, {@code EtcdFollower} and {@code CutOver}. They read from
 * {@code EtcdSource}, and write to {@code MigrationTarget}.
 */
@NullMarked
package io.canvass.kv.tools.migrate;

import org.jspecify.annotations.NullMarked;
