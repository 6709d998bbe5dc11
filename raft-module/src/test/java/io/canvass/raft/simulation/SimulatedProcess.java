package io.canvass.raft.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Input;
import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.RaftCore;
import io.canvass.raft.runtime.VirtualHost;

/**
 * One incarnation of a replica's process. Its production threads take turns on the simulator's thread, in virtual time.
 * A pause defers their turns, and a crash drops them.
 */
final class SimulatedProcess extends VirtualHost {
    /** The name prefix of a simulated process's threads. */
    static final String THREADS = "simulated-";

    private static final long LONGEST_PARK_NANOS = 100_000 * RunOptions.TIMEOUT_NANOS;
    private static final long NOT_SET = Long.MAX_VALUE;

    /** Intercepts the core's steps, and may alter their inputs and outcomes. */
    interface Steps {
        Steps PLAIN = new Steps() {};

        default Outcome start(RaftCore core, long nowNanos) {
            return core.start(nowNanos);
        }

        default Outcome step(RaftCore core, Input input) {
            return core.step(input);
        }
    }

    private final Simulation simulation;
    private final MachineClock clock;
    private final RandomGenerator random;
    private final Steps steps;
    private final Thread.Builder.OfVirtual threads = Turns.threads(this::offerTurn);
    private final Thread.Builder.OfVirtual requestThreads = Turns.threads(turn -> offerTurn(turn, true));
    private final Map<Thread, Alarm> alarms = new LinkedHashMap<>();
    private final Set<Thread> busy = new LinkedHashSet<>();
    private final Deque<Runnable> held = new ArrayDeque<>();
    /** With an application, a pause ends with the messages, then the new requests, and then the old threads. */
    private final Deque<Runnable> early = new ArrayDeque<>();
    private final Deque<Runnable> heldTurns = new ArrayDeque<>();
    private final Deque<Runnable> unread = new ArrayDeque<>();
    private boolean reads = true;
    private int alive;
    private boolean asked;
    private boolean paused;
    /** Volatile because the JDK's cleaner threads also read it. */
    private volatile boolean ended;

    SimulatedProcess(Simulation simulation, MachineClock clock, RandomGenerator random, Steps steps) {
        this.simulation = simulation;
        this.clock = clock;
        this.random = random;
        this.steps = steps;
        SilentNodes.install();
    }

    // ---- turns

    private void offerTurn(Runnable turn) {
        offerTurn(turn, false);
    }

    private void offerTurn(Runnable turn, boolean ofRequest) {
        if (!ended && !simulation.isOwnThread()) {
            simulation.report(new InvariantViolation(
                    "Repeatable", "a simulated thread waited for a monitor or for " + Thread.currentThread().getName()));
        } else if (!ended) {
            simulation.agenda().soon(() -> run(turn, ofRequest ? early : simulation.hasApplication() ? heldTurns : held));
        }
    }

    /** Runs the task now, or after a pause ends. Drops it if the process has ended. */
    void run(Runnable task) {
        if (reads) {
            run(task, held);
        } else {
            unread.addLast(task);
        }
    }

    /** Leaves all input in the sockets, whether or not the threads run. */
    void stopReading() {
        reads = false;
    }

    void readAgain() {
        reads = true;
        while (!unread.isEmpty()) {
            run(unread.removeFirst());
        }
    }

    private void run(Runnable turn, Deque<Runnable> ifPaused) {
        if (ended) {
            return;
        }
        if (paused) {
            if (held.size() >= SimulatedReplica.MAX_HELD) {
                throw new InvariantViolation("BoundedQueues", held.size() + " turns and messages wait for a paused process");
            }
            ifPaused.addLast(turn);
        } else {
            turn.run();
        }
    }

    /** Runs work that may wait for real threads, while virtual time stands still. Blocks the calling thread. */
    void runBlocking(Runnable work) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        simulation.agenda().soon(() -> {
            if (!ended) {
                work.run();
                done.complete(true);
            }
        });
        done.join();
    }

    void pause() {
        paused = true;
    }

    boolean isPaused() {
        return paused;
    }

    int held() {
        return held.size();
    }

    /** Ends a pause. Deferred turns run first, in order. */
    void resume() {
        paused = false;
        for (Deque<Runnable> waiting : List.of(held, early, heldTurns)) {
            while (!waiting.isEmpty()) {
                Runnable next = waiting.removeFirst();
                simulation.agenda().soon(() -> run(next, held));
            }
        }
    }

    void end() {
        ended = true;
        held.clear();
        alarms.clear();
    }

    boolean hasEnded() {
        return ended;
    }

    // ---- time

    /** Wakes one thread at a given time on the machine's clock. */
    private final class Alarm {
        private final Thread thread;
        private long deadline = NOT_SET;
        private long wakeAt = NOT_SET;

        Alarm(Thread thread) {
            this.thread = thread;
        }

        void await(long reading) {
            deadline = reading;
            schedule();
            LockSupport.park();
            deadline = NOT_SET;
        }

        void schedule() {
            if (deadline == NOT_SET) {
                return;
            }
            long at = clock.whenReads(deadline);
            if (at >= wakeAt) {
                return;
            }
            wakeAt = at;
            simulation.agenda().at(at, () -> {
                if (!ended && wakeAt == at) {
                    wakeAt = NOT_SET;
                    fire();
                }
            });
        }

        private void fire() {
            if (deadline != NOT_SET && clock.read() >= deadline) {
                LockSupport.unpark(thread);
            } else {
                schedule();
            }
        }
    }

    /** Called when the machine's clock jumps or changes its rate. */
    void clockChanged() {
        alarms.values().forEach(alarm -> {
            alarm.wakeAt = NOT_SET;
            alarm.schedule();
        });
    }

    @Override
    public void parkNanos(long nanos) {
        Thread thread = Thread.currentThread();
        alarms.computeIfAbsent(thread, Alarm::new).await(clock.read() + Math.min(nanos, LONGEST_PARK_NANOS));
    }

    /** Ends each limited wait early, so that its thread looks at the time again. */
    void wakeAll() {
        alarms.keySet().forEach(LockSupport::unpark);
    }

    /** Blocks the calling thread until this virtual time, to simulate disk I/O. */
    void busyUntil(LongSupplier atNanos) {
        Thread thread = Thread.currentThread();
        busy.add(thread);
        for (long until = atNanos.getAsLong(); simulation.now() < until; until = atNanos.getAsLong()) {
            simulation.agenda().at(until, () -> LockSupport.unpark(thread));
            LockSupport.park();
        }
        busy.remove(thread);
    }

    /** Makes blocked threads recheck their end times, which may have moved earlier. */
    void reconsider() {
        busy.forEach(LockSupport::unpark);
    }

    void busyFor(long nanos) {
        long until = simulation.now() + nanos;
        busyUntil(() -> until);
    }

    // ---- host

    @Override
    public long nanoTime() {
        if (!asked) {
            // The node uses this first reading as its start time.
            asked = true;
            return clock.started();
        }
        return clock.read();
    }

    @Override
    public long currentTimeMillis() {
        return clock.wallMillis();
    }

    @Override
    public RandomGenerator random() {
        return new SplittableRandom(random.nextLong());
    }

    @Override
    public Thread newThread(String name, Runnable task) {
        return newThread(threads, name, task);
    }

    @Override
    public void execute(Runnable task) {
        newThread(requestThreads, "task", task).start();
    }

    /** Creates a thread that the operating system is sometimes slow to run. */
    Thread newThread(String name, Runnable task, LongSupplier lagNanos) {
        return newThread(Turns.threads(turn -> {
            long lag = ended || !simulation.isOwnThread() ? 0 : lagNanos.getAsLong();
            if (lag == 0) {
                offerTurn(turn);
            } else {
                simulation.agenda().in(lag, () -> run(turn, held));
            }
        }), name, task);
    }

    private Thread newThread(Thread.Builder.OfVirtual builder, String name, Runnable task) {
        if (simulation.hasApplication()) {
            builder.uncaughtExceptionHandler((thread, failure) -> simulation.report(failure instanceof InvariantViolation known
                    ? known
                    : new InvariantViolation("NoUnexpectedFailure", thread.getName() + " failed: " + failure, failure)));
        }
        return builder.name(THREADS + name).unstarted(() -> {
            alive++;
            try {
                task.run();
            } finally {
                alive--;
                alarms.remove(Thread.currentThread());
            }
        });
    }

    /** The number of threads that have started and not ended. */
    int alive() {
        return alive;
    }

    @Override
    public Outcome start(RaftCore core, long nowNanos) {
        return simulation.judged(() -> steps.start(core, nowNanos));
    }

    @Override
    public Outcome step(RaftCore core, Input input) {
        return simulation.judged(() -> steps.step(core, input));
    }
}
