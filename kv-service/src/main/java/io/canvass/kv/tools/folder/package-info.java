/**
 * {@code kvctl push} and {@code pull}, which copy between a folder and a prefix.
 *
 * <p>{@code FileNames} and {@code StoredFiles} decide which keys are files. {@code PushCommand} reads a
 * {@code SourceFolder}, and commits a {@code PushPlan}. {@code PullCommand} applies a {@code PullPlan} to a
 * {@code PulledFolder}.
 */
@NullMarked
package io.canvass.kv.tools.folder;

import org.jspecify.annotations.NullMarked;
