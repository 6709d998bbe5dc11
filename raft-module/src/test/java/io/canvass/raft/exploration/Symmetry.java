package io.canvass.raft.exploration;

/**
 * Merges states that differ only in the replicas' names, by taking the smallest hash over all rotations. A follower's
 * turn depends on its distance from the leader in the list of voters, which only a rotation preserves.
 *
 * <p>One case is inexact: a resigning leader picks the first of two equally good successors, so the search may miss
 * the state in which it picks the other.
 */
final class Symmetry {
    private static final int[][] ROTATIONS = {{0, 1, 2}, {1, 2, 0}, {2, 0, 1}};
    private static final int[][] NONE = {{0, 1, 2}};

    private final int[][] renamings;

    Symmetry(Bounds bounds) {
        boolean alike = !bounds.has(Bound.OLD_PEER) && !bounds.has(Bound.DEMOTIONS);
        renamings = bounds.has(Bound.SYMMETRY) && alike ? ROTATIONS : NONE;
    }

    int[][] renamings() {
        return renamings;
    }

    long hash(int[] state, Table<Replica> replicas, Table<Flight> flights, Table<History> histories) {
        int[] image = new int[state.length];
        long least = Long.MAX_VALUE;
        for (int renaming = 0; renaming < renamings.length; renaming++) {
            for (int number = 0; number < Cluster.VOTERS; number++) {
                image[renamings[renaming][number]] = replicas.image(state[number], renaming);
            }
            image[Space.HISTORY] = histories.image(state[Space.HISTORY], renaming);
            image[Space.BUDGET] = state[Space.BUDGET];
            for (int place = Space.FLIGHTS; place < state.length; place++) {
                insert(image, place, flights.image(state[place], renaming));
            }
            least = Math.min(least, StateSet.hash(image, image.length));
        }
        return least;
    }

    /** Inserts a value into the sorted prefix that ends at {@code place}. */
    private static void insert(int[] sorted, int place, int value) {
        int at = place;
        while (at > Space.FLIGHTS && sorted[at - 1] > value) {
            sorted[at] = sorted[at - 1];
            at--;
        }
        sorted[at] = value;
    }
}
