package io.canvass.kv.http.calls;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

import io.canvass.kv.http.problem.Denials;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.ClientConnection;
import io.canvass.kv.replica.Replication;
import io.canvass.kv.replica.ReplicationException;
import io.canvass.kv.security.Call;
import io.canvass.kv.security.DeniedException;
import io.canvass.kv.security.Security;
import io.canvass.kv.store.Need;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * The rule for everything that waits for a client: long polls, places in the queues of locks and elections, streams, and reads that
 * wait for a revision. A wait ends, and its place is free, within about a second once it is of no use: its client has left, its
 * caller has lost the token or the right, or this node stops or is no member any more. Thread-safe.
 */
@Component
public final class Waits {
    /** Between two looks at the client's connection, which cost a system call. */
    private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();

    private final Replication replication;
    private final Security security;
    private final List<Runnable> wakeups = new CopyOnWriteArrayList<>();
    private volatile boolean stopping;

    Waits(Replication replication, Security security) {
        this.replication = replication;
        this.security = security;
    }

    /** Registers an action that wakes sleeping requests when the node stops. */
    public void onStop(Runnable wakeup) {
        wakeups.add(wakeup);
    }

    /** Why a wait is of no use any more. */
    public enum End {
        CLIENT_LEFT,
        NODE_STOPS,
        NOT_A_MEMBER,
        RIGHT_LOST
    }

    /** Before the web server waits for the requests in progress. */
    @EventListener(ContextClosedEvent.class)
    void nodeStops() {
        stopping = true;
        wakeups.forEach(Runnable::run);
    }

    /**
     * Begins a wait of the current caller.
     *
     * @param needs what the caller must have the right to as long as it waits
     */
    public Wait begin(HttpServletRequest request, Need... needs) {
        return new Wait(request, security.current(), List.of(needs));
    }

    /** One wait, on the request's own thread. */
    public final class Wait {
        private final HttpServletRequest request;
        private final Call call;
        private final List<Need> needs;
        private long lookedNanos = System.nanoTime();

        private Wait(HttpServletRequest request, Call call, List<Need> needs) {
            this.request = request;
            this.call = call;
            this.needs = needs;
        }

        /** How long to wait, of the nanoseconds that are left, before {@link #end} is asked again. */
        public long step(long leftNanos) {
            return Math.max(0, Math.min(leftNanos, LOOK_NANOS - (System.nanoTime() - lookedNanos)));
        }

        /** Why the wait must end; empty while it may go on. */
        public Optional<End> end() {
            return System.nanoTime() - lookedNanos < LOOK_NANOS ? withoutTheClient() : endNow();
        }

        /** The same, with a look at the client's connection in any case: before something is done for it. */
        public Optional<End> endNow() {
            lookedNanos = System.nanoTime();
            return withoutTheClient()
                    .or(() -> ClientConnection.isGone(request) ? Optional.of(End.CLIENT_LEFT) : Optional.empty());
        }

        private Optional<End> withoutTheClient() {
            if (stopping) {
                return Optional.of(End.NODE_STOPS);
            }
            if (!isAllowed()) {
                return Optional.of(End.RIGHT_LOST);
            }
            return whyNoMember().map(_ -> End.NOT_A_MEMBER);
        }

        /** Whether the caller still has the rights that the wait needs. */
        public boolean isAllowed() {
            return needs.stream().allMatch(need -> security.may(call.caller(), need));
        }

        /** What to answer a client that is still there. */
        public ProblemException problem(End end) {
            return switch (end) {
                case NODE_STOPS -> Problem.of(ProblemType.DRAINING, "This node is stopping, so the request does not wait here any"
                        + " longer. Send it to another node.").asException();
                case NOT_A_MEMBER -> ClusterCalls.noMember(whyNoMember().orElseThrow()).asException();
                case RIGHT_LOST -> denial();
                case CLIENT_LEFT -> throw new IllegalArgumentException("Nobody reads the answer");
            };
        }

        private ProblemException denial() {
            try {
                needs.forEach(need -> security.require(call, need));
            } catch (DeniedException e) {
                return Denials.of(e).asException();
            }
            return Problem.of(ProblemType.FORBIDDEN, "The right was missing while the request waited. Send it again.")
                    .asException();
        }
    }

    /** For good: a node that was removed, or whose data is damaged, stays so until it starts again. */
    private Optional<ReplicationException> whyNoMember() {
        try {
            replication.requireMember();
            return Optional.empty();
        } catch (ReplicationException e) {
            return Optional.of(e);
        }
    }
}
