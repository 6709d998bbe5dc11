/** The options with which kvctl's commands find and decrypt a backup, and the commands for scheduled backups. */
@NullMarked
package io.canvass.kv.tools.backup;

import org.jspecify.annotations.NullMarked;
