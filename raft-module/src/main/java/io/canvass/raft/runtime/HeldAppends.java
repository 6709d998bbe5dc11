package io.canvass.raft.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.Message.AppendRequest;
import io.canvass.raft.core.RaftConfig;
import org.jspecify.annotations.Nullable;

/**
 * Joins consecutive appends for one lane of one peer. The result is the append that the core would have sent at the time of the last
 * one, had it not sent the others.
 */
final class HeldAppends {
    private final RaftConfig config;
    private final Consumer<Effect.Send> out;

    private final List<Entry> entries = new ArrayList<>();
    private LogPosition prev = LogPosition.ZERO;
    private Effect.@Nullable Send last;
    private int appends;
    private long bytes;

    HeldAppends(RaftConfig config, Consumer<Effect.Send> out) {
        this.config = config;
        this.out = out;
    }

    boolean isEmpty() {
        return last == null;
    }

    /** Whether holding more could fill the core's window for the peer, which would then fall behind. */
    boolean isFull() {
        return 2 * appends >= config.maxInflightAppends() || 2 * bytes >= Math.min(config.maxAppendBytes(), config.maxInflightBytes());
    }

    /** First sends what is held, if the request cannot be joined to it. */
    void add(Effect.Send send, AppendRequest request) {
        long added = 0;
        for (Entry entry : request.entries()) {
            added += entry.sizeBytes();
        }
        if (!isContinuedBy(request) || bytes + added > config.maxAppendBytes()) {
            release();
        }
        if (entries.isEmpty()) {
            prev = request.prev();
        }
        entries.addAll(request.entries());
        appends += request.entries().isEmpty() ? 0 : 1;
        bytes += added;
        last = send;
    }

    private boolean isContinuedBy(AppendRequest request) {
        return last != null
                && last.message() instanceof AppendRequest held
                && held.session() == request.session()
                && (entries.isEmpty() || entries.getLast().index() == request.prev().index());
    }

    void release() {
        if (last != null && last.message() instanceof AppendRequest newest) {
            AppendRequest joined = new AppendRequest(newest.clusterId(), newest.to(), newest.epoch(), newest.session(), prev, entries,
                    newest.commitIndex(), newest.readSequence(), newest.sentAtNanos(), newest.leaderCommitIndex());
            out.accept(new Effect.Send(last.to(), last.lane(), last.correlation(), joined, last.after()));
            entries.clear();
            last = null;
            appends = 0;
            bytes = 0;
        }
    }
}
