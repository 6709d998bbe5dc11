package io.canvass.raft.runtime;

import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.RaftCore;

/** Reports this replica's removal from the cluster once the removal is applied. Used on the core thread. */
final class RemovalNotifier {
    private final Applier<?> applier;
    private final StatusBoard board;
    private final RaftListener listener;
    private boolean told;

    RemovalNotifier(Applier<?> applier, StatusBoard board, RaftListener listener) {
        this.applier = applier;
        this.board = board;
        this.listener = listener;
    }

    void review(RaftCore core) {
        if (!core.isRemoved()) {
            told = false;
            return;
        }
        LogPosition at = core.configurationAt();
        if (!told && applier.appliedIndex() >= at.index()) {
            told = true;
            board.removed();
            listener.removed(at.index(), at.epoch());
        }
    }
}
