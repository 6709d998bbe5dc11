/** Keeps backups in a folder or in S3: their names, encryption and retention. The node and kvctl both use it. */
@NullMarked
package io.canvass.kv.node.maintenance.backup.archive;

import org.jspecify.annotations.NullMarked;
