package io.canvass.benchmarks.load;

import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** Unary gRPC calls in a closed loop, with {@code --streams} callers on each connection. */
final class Callers implements GrpcWorkload {
    private final LoadOptions options;
    private final List<GrpcSession> sessions;
    private final Tally tally;
    private final IntFunction<Caller> callers;
    private int pending;

    /** @param callers creates the caller with a number, starting at 0 */
    Callers(LoadOptions options, List<GrpcSession> sessions, Tally tally, IntFunction<Caller> callers) {
        this.options = options;
        this.sessions = sessions;
        this.tally = tally;
        this.callers = callers;
    }

    @Override
    public void start(EventLoop.Schedule schedule, long now) {
        for (int i = 0; i < sessions.size() * options.streams(); i++) {
            call(sessions.get(i % sessions.size()), callers.apply(i), schedule, now);
        }
    }

    @Override
    public long pending() {
        return pending;
    }

    private void call(GrpcSession session, Caller caller, EventLoop.Schedule schedule, long start) {
        pending++;
        boolean counts = caller.counts();
        session.call(caller.path(), caller.request(), (response, now) -> {
            pending--;
            Optional<String> error = response.isPresent() ? caller.check(response.get()) : Optional.of("gRPC error");
            if (error.isEmpty() && counts) {
                tally.answered(schedule, start, now);
            } else if (error.isPresent() && (schedule.isMeasured(start) || schedule.isMeasured(now))) {
                tally.failed(error.get());
            }
            if (!schedule.isOver(now)) {
                call(session, caller, schedule, now);
            }
        });
    }

    /** Makes one call at a time. */
    interface Caller {
        /** The method of the next call. */
        String path();

        /** Whether the next call counts for the rate. */
        default boolean counts() {
            return true;
        }

        byte[] request();

        /** Returns what is wrong with the response to the last request. */
        Optional<String> check(Message response);

        static Optional<String> unless(boolean correct, String error) {
            return correct ? Optional.empty() : Optional.of(error);
        }
    }
}
