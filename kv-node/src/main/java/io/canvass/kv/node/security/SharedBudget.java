package io.canvass.kv.node.security;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Places that callers hold for a long time, such as watches. Above the limit lies a reserve for principals that hold
 * little, so that one principal's leak does not keep the others out. Thread-safe.
 */
public final class SharedBudget {
    private static final int RESERVE_SHARE = 10;
    /**
     * A principal holds little while it has at most this many times the free part of the reserve. A second leak
     * therefore leaves a fifth of the reserve, and a principal that holds the whole limit gets none of it.
     */
    private static final int HELD_PER_FREE = 4;

    private final int limit;
    /** By {@link Caller#id}. Guarded by this. */
    private final Map<String, Holder> holders = new HashMap<>();
    private volatile int used;

    /** A principal, and how much it holds. Two principals can have the same name, but not the same ID. */
    public record Holder(String id, String name, int count) {}

    public SharedBudget(int limit) {
        this.limit = limit;
    }

    /** The places above this limit that only principals that hold little may take. */
    public static int reserveOf(int limit) {
        return limit / RESERVE_SHARE;
    }

    /**
     * Whether a principal may take more.
     *
     * @param used what all principals hold now
     * @param held what this one holds now
     */
    public static boolean allows(int limit, long used, long held, int more) {
        long free = (long) limit + reserveOf(limit) - used - more;
        return used + more <= limit || (free >= 0 && held + more <= HELD_PER_FREE * (free + 1));
    }

    /** The caller of the request that this thread serves. Outside a request, it has no name. */
    public static Caller currentCaller() {
        return Call.CURRENT.isBound() ? Call.CURRENT.get().caller() : new Caller.Anybody();
    }

    /** Takes all of the places, or none. */
    public synchronized boolean tryTake(Caller caller, int places) {
        Holder holder = holders.get(caller.id());
        if (places > 0 && !allows(limit, used, holder == null ? 0 : holder.count(), places)) {
            return false;
        }
        add(caller, places);
        return true;
    }

    /** Gives back places that the caller has taken. */
    public synchronized void release(Caller caller, int places) {
        add(caller, -places);
    }

    private synchronized void add(Caller caller, int places) {
        used += places;
        holders.compute(caller.id(), (_, before) -> {
            int count = places + (before == null ? 0 : before.count());
            return count == 0 ? null : new Holder(caller.id(), caller.name(), count);
        });
    }

    public int limit() {
        return limit;
    }

    /** Includes the reserve, so it can exceed the limit. Takes no lock. */
    public int used() {
        return used;
    }

    /** A copy, in no order. */
    public synchronized List<Holder> holders() {
        return List.copyOf(holders.values());
    }
}
