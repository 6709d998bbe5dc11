/**
 * {@code kvctl undo}.
 *
 * <p>{@code UndoCommand} walks through the earlier and the current keys, which come from {@code RangePages} or an
 * {@code UnpackedBackup}. Each {@code Difference} goes to the {@code UndoReport}, and its {@code Change} to the {@code PlanFile}.
 * After the confirmation, {@code PlanWriter} writes that file's changes. The undo of a push gets both sides from a
 * {@code RecordedFolder}, which also writes them.
 */
@NullMarked
package io.canvass.kv.tools.keys.undo;

import org.jspecify.annotations.NullMarked;
