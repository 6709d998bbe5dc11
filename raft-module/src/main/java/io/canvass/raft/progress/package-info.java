/**
 * Decides whether a replica makes progress, and when a leader hands over. Like the core, it has no clocks, threads or I/O. It
 * takes no part in votes, so a wrong decision can cost an election but never safety. See {@code docs/design/progress.md}.
 *
 * <p>Replicas exchange {@link io.canvass.raft.progress.Vitals}, which {@link io.canvass.raft.progress.PeerVitals} keeps.
 * {@link io.canvass.raft.progress.SelfCheck} compares this replica with them, and
 * {@link io.canvass.raft.progress.HandoverPolicy} decides.
 */
@NullMarked
package io.canvass.raft.progress;

import org.jspecify.annotations.NullMarked;
