package io.canvass.raft.exploration;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.canvass.raft.core.Message;
import org.jspecify.annotations.Nullable;

/**
 * The states of a model and their transitions. A state is an array of numbers: three replicas, the history, the
 * remaining budgets, and the messages in flight in ascending order. The real core computes each step of a replica state
 * once, and the result is cached.
 */
final class Space {
    static final int HISTORY = Cluster.VOTERS;
    static final int BUDGET = HISTORY + 1;
    static final int FLIGHTS = BUDGET + 1;

    /** The result of a choice. It has no state if the choice exceeds a bound or has no effect. */
    static final class Next {
        static final Next VOID = new Next(null, null, null);
        static final Next TOO_MANY = new Next(null, null, Bound.IN_FLIGHT);
        static final Next TOO_HIGH = new Next(null, null, Bound.EPOCHS);

        private final int @Nullable [] state;
        private final @Nullable Violation broken;
        private final @Nullable Bound cutBy;

        private Next(int @Nullable [] state, @Nullable Violation broken, @Nullable Bound cutBy) {
            this.state = state;
            this.broken = broken;
            this.cutBy = cutBy;
        }

        int @Nullable [] state() {
            return state;
        }

        @Nullable Violation broken() {
            return broken;
        }

        @Nullable Bound cutBy() {
            return cutBy;
        }
    }

    /** A {@link MoveResult} whose parts are replaced by their numbers. */
    private record Move(MoveResult moved, int replica, int naming, List<Integer> said, boolean watched) {}

    private record Renamed(int flight, int naming, boolean lost) {}

    private final Bounds bounds;
    private final Moves moves;
    private final Symmetry symmetry;
    private final Table<Replica> replicas;
    private final Table<Flight> flights;
    private final Table<History> histories;
    private final List<Naming> namings = new ArrayList<>();
    private final Map<Naming, Integer> namingNumbers = new HashMap<>();
    private final Map<Long, Move> known = new HashMap<>();
    private final Map<Renamed, Integer> renamed = new HashMap<>();
    private final Map<CoverageGoal, Integer> reached = new EnumMap<>(CoverageGoal.class);

    Space(Bounds bounds) {
        this.bounds = bounds;
        moves = new Moves(bounds);
        symmetry = new Symmetry(bounds);
        replicas = new Table<>(symmetry.renamings());
        flights = new Table<>(symmetry.renamings());
        histories = new Table<>(symmetry.renamings());
    }

    int replicaStates() {
        return replicas.size();
    }

    int moves() {
        return known.size();
    }

    /** For each goal that only a step can show, the number of different steps that reached it. */
    Map<CoverageGoal, Integer> reached() {
        return reached;
    }

    Replica replica(int[] state, int number) {
        return replicas.get(state[number]);
    }

    Flight flight(int[] state, int place) {
        return flights.get(state[place]);
    }

    History history(int[] state) {
        return histories.get(state[HISTORY]);
    }

    /** Returns a value that is the same for all equivalent states. */
    long hash(int[] state) {
        return symmetry.hash(state, replicas, flights, histories);
    }

    /** Converts the state of a walk to its numbered form. */
    int[] numbered(List<Replica> all, History history, int budget, List<Flight> underWay) {
        int[] state = new int[FLIGHTS + underWay.size()];
        List<Naming> names = all.stream().map(Naming::of).toList();
        for (int i = 0; i < Cluster.VOTERS; i++) {
            state[i] = replicas.numberOf(CoreCopy.canonical(all.get(i)));
        }
        state[HISTORY] = histories.numberOf(history);
        state[BUDGET] = budget;
        for (int i = 0; i < underWay.size(); i++) {
            state[FLIGHTS + i] = flights.numberOf(canonical(underWay.get(i), names));
        }
        Arrays.sort(state, FLIGHTS, state.length);
        return state;
    }

    static Flight canonical(Flight flight, List<Naming> names) {
        Flight bySender = names.get(Cluster.numberOf(flight.from())).rename(flight);
        boolean answer = !flight.owner().equals(flight.from());
        return answer ? names.get(Cluster.numberOf(flight.owner())).renameContent(bySender) : bySender;
    }

    // ---- choices

    List<Choice> choices(int[] state) {
        List<Choice> choices = new ArrayList<>();
        for (int place = FLIGHTS; place < state.length; place++) {
            Flight flight = flight(state, place);
            boolean again = place > FLIGHTS && state[place] == state[place - 1];
            if (!again && !flight.isHeld()) {
                addWithSlowDisk(choices, state, Choice.of(Choice.Kind.DELIVER, flight, state[place]));
                choices.add(Choice.of(Choice.Kind.LOSE, flight, state[place]));
                if (flight.message() instanceof Message.Request && isLeft(state, Bound.DUPLICATES)) {
                    choices.add(Choice.of(Choice.Kind.REPEAT, flight, state[place]));
                }
            }
        }
        for (int number = 0; number < Cluster.VOTERS; number++) {
            addOf(choices, state, number);
        }
        return choices;
    }

    private void addOf(List<Choice> choices, int[] state, int number) {
        Replica replica = replica(state, number);
        if (replica.deadline() != Long.MAX_VALUE && (Moves.isSecondLook(replica) || isLeft(state, timerBudget(bounds, state[BUDGET], replica)))) {
            addWithSlowDisk(choices, state, Choice.of(Choice.Kind.TIMER, number));
        }
        if (isLeft(state, Bound.PAUSES) && moves.nextMoment(replica) != Long.MAX_VALUE) {
            choices.add(Choice.of(Choice.Kind.PAUSE, number));
        }
        if (replica.leads() && isLeft(state, Bound.PROPOSALS)) {
            addWithSlowDisk(choices, state, Choice.of(Choice.Kind.PROPOSE, number));
        }
        if (replica.leads() && isLeft(state, Bound.RESIGNATIONS)) {
            choices.add(Choice.of(Choice.Kind.RESIGN, number));
        }
        if (isLeft(state, Bound.READS)) {
            choices.add(Choice.of(Choice.Kind.READ, number, history(state).committed().size()));
        }
        for (int peer = 0; peer < Cluster.VOTERS; peer++) {
            if (peer != number && replica.leads() && isLeft(state, Bound.DEMOTIONS)) {
                addWithSlowDisk(choices, state, Choice.of(Choice.Kind.DEMOTE, number, peer + 1));
            }
            if (peer != number && isLeft(state, Bound.EVIDENCE)) {
                choices.add(Choice.of(Choice.Kind.EVIDENCE, number, peer + 1));
                choices.add(Choice.of(Choice.Kind.STALE_EVIDENCE, number, peer + 1));
            }
        }
        for (int count = 0; count <= replica.writes().size(); count++) {
            if (count > 0) {
                choices.add(Choice.of(Choice.Kind.SYNC, number, count));
            }
            if (isLeft(state, Bound.RESTARTS) && mayRestart(replica)) {
                choices.add(Choice.of(Choice.Kind.RESTART, number, count));
            }
        }
    }

    /**
     * A follower that has sent a read does not restart. Its read IDs would repeat in the canonical form, so a response
     * that the leader still holds would match a later read.
     */
    static boolean mayRestart(Replica replica) {
        return Naming.readId((Long) Shape.read(Shape.read(replica.core(), "forwardedReads"), "lastReadId")) == 0;
    }

    /**
     * Adds the choice and, if the budget allows, a variant with a slow disk. A disk with pending writes is already
     * slow, so it needs no such variant.
     */
    private void addWithSlowDisk(List<Choice> choices, int[] state, Choice choice) {
        choices.add(choice);
        if (isLeft(state, Bound.SLOW_WRITES) && replica(state, choice.replica()).writes().isEmpty()) {
            choices.add(choice.withSlowDisk());
        }
    }

    private boolean isLeft(int[] state, Bound bound) {
        return bounds.isLeft(state[BUDGET], bound);
    }

    private static Bound timerBudget(Bounds bounds, int budget, Replica replica) {
        if (Moves.isHeartbeat(replica)) {
            return Bound.HEARTBEATS;
        }
        boolean early = replica.deadline() - replica.clock() < Cluster.TIMEOUT;
        return early && bounds.isLeft(budget, Bound.TURNS) ? Bound.TURNS : Bound.TIMEOUTS;
    }

    static int budgetAfter(Bounds bounds, int budget, Choice choice, Replica replica) {
        int left = choice.slow() ? bounds.spend(budget, Bound.SLOW_WRITES) : budget;
        return switch (choice.kind()) {
            case DELIVER, LOSE, SYNC -> left;
            case REPEAT -> bounds.spend(left, Bound.DUPLICATES);
            case TIMER -> Moves.isSecondLook(replica) ? left : bounds.spend(left, timerBudget(bounds, budget, replica));
            case PAUSE -> bounds.spend(left, Bound.PAUSES);
            case RESTART -> bounds.spend(left, Bound.RESTARTS);
            case PROPOSE -> bounds.spend(left, Bound.PROPOSALS);
            case RESIGN -> bounds.spend(left, Bound.RESIGNATIONS);
            case READ -> bounds.spend(left, Bound.READS);
            case DEMOTE -> bounds.spend(left, Bound.DEMOTIONS);
            case EVIDENCE, STALE_EVIDENCE -> bounds.spend(left, Bound.EVIDENCE);
        };
    }

    // ---- steps

    Next next(int[] state, Choice choice) {
        if (choice.kind() == Choice.Kind.LOSE) {
            return new Next(without(state, choice.number()), null, null);
        }
        Move move = moveOf(state[choice.replica()], choice);
        if (move.moved().broken() != null) {
            return new Next(null, move.moved().broken(), null);
        }
        boolean ignored = choice.kind().isEvidence() && move.replica() == state[choice.replica()];
        if (ignored || (choice.slow() && !move.moved().writesLeft())) {
            return Next.VOID;
        }
        int consumed = choice.kind() == Choice.Kind.DELIVER ? choice.number() : -1;
        try {
            return after(state, choice, move, consumed);
        } catch (Violation broken) {
            return new Next(null, broken, null);
        }
    }

    private static int[] without(int[] state, int flight) {
        int[] left = new int[state.length - 1];
        int at = 0;
        boolean found = false;
        for (int i = 0; i < state.length; i++) {
            if (!found && i >= FLIGHTS && state[i] == flight) {
                found = true;
            } else {
                left[at++] = state[i];
            }
        }
        return left;
    }

    private Move moveOf(int replica, Choice choice) {
        int what = (choice.number() << 8) | (choice.kind().letter << 1) | (choice.slow() ? 1 : 0);
        Replica before = replicas.get(replica);
        return known.computeIfAbsent(((long) replica << 32) | what, key ->
                numbered(moves.make(choice, before), before));
    }

    private Move numbered(MoveResult moved, Replica before) {
        if (moved.broken() != null) {
            return new Move(moved, -1, -1, List.of(), false);
        }
        moved.reached().forEach(goal -> reached.merge(goal, 1, Integer::sum));
        Naming naming = Naming.of(moved.replica());
        Integer number = namingNumbers.putIfAbsent(naming, namings.size());
        if (number == null) {
            namings.add(naming);
        }
        List<Integer> said = moved.said().stream().map(flight -> flights.numberOf(naming.rename(flight))).toList();
        Replica after = CoreCopy.canonical(moved.replica());
        boolean watched = moved.elected() >= 0
                || !after.log().equals(before.log())
                || after.core().status().commitIndex() > before.core().status().commitIndex()
                || moved.said().stream().anyMatch(flight -> !flight.isHeld() && History.isVote(flight));
        return new Move(moved, replicas.numberOf(after), number == null ? namings.size() - 1 : number, said, watched);
    }

    private Next after(int[] state, Choice choice, Move move, int consumed) {
        int[] next = new int[state.length + move.said().size()];
        System.arraycopy(state, 0, next, 0, FLIGHTS);
        next[choice.replica()] = move.replica();
        next[BUDGET] = budgetAfter(bounds, state[BUDGET], choice, replica(state, choice.replica()));
        List<Flight> left = new ArrayList<>();
        int count = renameUnderWay(state, choice.replica(), move, consumed, next, left);
        for (int said : move.said()) {
            next[count++] = said;
        }
        if (move.watched() || !left.isEmpty()) {
            next[HISTORY] = histories.numberOf(historyAfter(state, next, choice.replica(), move, left));
        }
        if (replicas.get(move.replica()).epoch() > bounds.of(Bound.EPOCHS)) {
            return Next.TOO_HIGH;
        }
        if (count - FLIGHTS > bounds.of(Bound.IN_FLIGHT)) {
            return Next.TOO_MANY;
        }
        Arrays.sort(next, FLIGHTS, count);
        return new Next(Arrays.copyOf(next, count), null, null);
    }

    private int renameUnderWay(int[] state, int stepped, Move move, int consumed, int[] next, List<Flight> left) {
        int count = FLIGHTS;
        boolean found = false;
        for (int place = FLIGHTS; place < state.length; place++) {
            int flight = state[place];
            if (!found && flight == consumed) {
                found = true;
                continue;
            }
            int now = renamed(flight, stepped, move);
            if (now >= 0) {
                next[count++] = now;
                if (flights.get(flight).isHeld() && !flights.get(now).isHeld()) {
                    left.add(flights.get(now));
                }
            }
        }
        return count;
    }

    /** The number of an in-flight message after this step, or -1 if the message is dropped. */
    private int renamed(int flight, int stepped, Move move) {
        Flight was = flights.get(flight);
        if (Cluster.numberOf(was.from()) != stepped && Cluster.numberOf(was.to()) != stepped) {
            return flight;
        }
        boolean lost = move.moved().lost();
        return renamed.computeIfAbsent(new Renamed(flight, move.naming(), lost), key -> {
            Flight survivor = lost ? was.afterCrashOf(namings.get(move.naming()).self()) : was;
            return survivor == null ? -1 : flights.numberOf(namings.get(move.naming()).rename(survivor));
        });
    }

    private History historyAfter(int[] state, int[] next, int stepped, Move move, List<Flight> left) {
        Replica replica = replicas.get(move.replica());
        left.forEach(flight -> StepChecker.judgeSaid(flight, replica.disk()));
        List<Flight> all = new ArrayList<>(left);
        for (int said : move.said()) {
            if (!flights.get(said).isHeld()) {
                all.add(flights.get(said));
            }
        }
        List<Replica> replicasNow = new ArrayList<>();
        for (int number = 0; number < Cluster.VOTERS; number++) {
            replicasNow.add(replicas.get(next[number]));
        }
        return history(state).after(replicas.get(next[stepped]), move.moved().elected(), all, replicasNow);
    }
}
