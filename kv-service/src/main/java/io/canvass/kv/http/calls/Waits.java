package io.canvass.kv.http.calls;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

import io.canvass.kv.http.calls.ClusterProblems.Attempt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.ClientConnection;
import io.canvass.kv.replica.Replication;
import io.canvass.kv.replica.ReplicationException;
import io.canvass.kv.security.Call;
import io.canvass.kv.security.DeniedException;
import io.canvass.kv.security.Security;
import io.canvass.kv.store.RequiredPermission;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Decides when a waiting request must end. This covers long polls, lock and election queues, streams and {@code min-revision}
 * reads. A wait ends within about a second if the client disconnects, the caller loses its right, or the node stops or leaves
 * the cluster. Thread-safe.
 */
@Component
public final class Waits {
    /** The interval between connection checks. Each check costs a system call. */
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

    /** Why a wait must end. */
    public enum End {
        CLIENT_LEFT,
        NODE_STOPS,
        NOT_A_MEMBER,
        RIGHT_LOST
    }

    /** Runs before the web server waits for requests in progress. */
    @EventListener(ContextClosedEvent.class)
    void nodeStops() {
        stopping = true;
        wakeups.forEach(Runnable::run);
    }

    /**
     * Starts a wait for the current caller.
     *
     * @param needs the rights that the caller must keep while it waits
     */
    public Wait begin(HttpServletRequest request, RequiredPermission... needs) {
        return new Wait(request, security.current(), List.of(needs));
    }

    /** One request's wait. Use it only on the request's thread. */
    public final class Wait {
        private final HttpServletRequest request;
        private final Call call;
        private final List<RequiredPermission> needs;
        private long lookedNanos = System.nanoTime();

        private Wait(HttpServletRequest request, Call call, List<RequiredPermission> needs) {
            this.request = request;
            this.call = call;
            this.needs = needs;
        }

        /** Returns how many nanoseconds to sleep before the next call to {@link #end}. */
        public long step(long leftNanos) {
            return Math.max(0, Math.min(leftNanos, LOOK_NANOS - (System.nanoTime() - lookedNanos)));
        }

        /** Returns why the wait must end, or empty if it may continue. */
        public Optional<End> end() {
            return System.nanoTime() - lookedNanos < LOOK_NANOS ? endOnServer() : endNow();
        }

        /** Like {@link #end}, but always checks the connection. Call it before acting for the client. */
        public Optional<End> endNow() {
            lookedNanos = System.nanoTime();
            return endOnServer()
                    .or(() -> ClientConnection.isGone(request) ? Optional.of(End.CLIENT_LEFT) : Optional.empty());
        }

        private Optional<End> endOnServer() {
            if (stopping) {
                return Optional.of(End.NODE_STOPS);
            }
            if (!isAllowed()) {
                return Optional.of(End.RIGHT_LOST);
            }
            return membershipFailure().map(_ -> End.NOT_A_MEMBER);
        }

        /** Whether the caller still has the rights that the wait needs. */
        public boolean isAllowed() {
            return needs.stream().allMatch(need -> security.may(call.caller(), need));
        }

        /** The error response to send to a client that is still connected. */
        public ProblemException problem(End end) {
            return switch (end) {
                case NODE_STOPS -> Problem.of(ProblemType.DRAINING, "This node is stopping, so the wait was cancelled. Send"
                        + " the request to another node.").asException();
                case NOT_A_MEMBER -> ClusterProblems.of(Attempt.WAIT, membershipFailure().orElseThrow()).asException();
                case RIGHT_LOST -> denial();
                case CLIENT_LEFT -> throw new IllegalArgumentException("The client has disconnected");
            };
        }

        private ProblemException denial() {
            try {
                needs.forEach(need -> security.require(call, need));
            } catch (DeniedException e) {
                return Problem.denied(e).asException();
            }
            return Problem.of(ProblemType.FORBIDDEN, "The caller temporarily lost a required right while the request waited."
                    + " Retry the request.")
                    .asException();
        }
    }

    /** A removed or damaged node stays in that state until it restarts. */
    private Optional<ReplicationException> membershipFailure() {
        try {
            replication.requireMember();
            return Optional.empty();
        } catch (ReplicationException e) {
            return Optional.of(e);
        }
    }
}
