package io.canvass.kv.node.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import io.canvass.raft.simulation.ServerFault;

/**
 * What a seed's run consists of. Each run has only a few kinds of clients and actions, because they can mask each other.
 *
 * @param voters a storm draws its own number
 * @param actions what the operators choose from: routines and {@link ServerFault}s; or the part that is slow
 * @param isLong whether a lease of a minute can end in it
 * @param avoidsFaults whether clients leave a faulty node alone, as behind a load balancer
 */
record Plan(Kind kind, int voters, Mix mix, List<Enum<?>> actions, boolean isLong, boolean avoidsFaults) {
    static final Plan YEAR = new Plan(Kind.YEAR, 3, Mix.EVERYTHING, List.of(), true, false);

    enum Kind {
        /** Any faults at once, on a bad network. Judges safety, and the recovery afterwards. */
        STORM,
        /** Lasting faults of a minority, and an operator's routines. Also judges progress at all times. */
        MINORITY,
        /** Nodes only pause, in turn or all together. Nothing may change, and no request may fail. */
        PAUSES,
        /** The links, the disk or the CPU of one node are slow, by any degree. */
        SLOW,
        /** Random sets of links between the voters are broken. */
        LINKS,
        YEAR
    }

    /** The clients of each node, besides a watcher. Races need many requests of one kind at once. */
    enum Mix {
        EVERYTHING(1, 2, 1, 1),
        WRITES(4, 0, 0, 0),
        LEASES(0, 6, 0, 0),
        /** Its commands need only the oldest protocol versions. */
        LOCKS(0, 0, 2, 0);

        final int keys;
        final int leases;
        final int locks;
        final int etcdLocks;

        Mix(int keys, int leases, int locks, int etcdLocks) {
            this.keys = keys;
            this.leases = leases;
            this.locks = locks;
            this.etcdLocks = etcdLocks;
        }
    }

    static Plan of(long seed) {
        SplittableRandom random = new SplittableRandom(~seed);
        Mix mix = Mix.values()[random.nextInt(7) / 2];
        if (seed % 2 == 0) {
            return new Plan(Kind.STORM, 0, mix, List.of(), false, false);
        }
        if (seed % 16 == 11) {
            return new Plan(Kind.PAUSES, random.nextInt(4) == 0 ? 5 : 3, mix, List.of(), false, false);
        }
        if (List.of(15L, 19L, 23L).contains(seed % 32)) {
            List<Slowness.Part> parts = List.of(Slowness.Part.values());
            Slowness.Part part = parts.get(random.nextInt(parts.size()));
            return new Plan(Kind.SLOW, random.nextInt(4) == 0 ? 5 : 3, mix, List.of(part), false, false);
        }
        if (seed % 32 >= 29) {
            return new Plan(Kind.LINKS, random.nextInt(3) == 0 ? 3 : 5, mix, List.of(), false, false);
        }
        List<Enum<?>> actions = new ArrayList<>();
        for (int kinds = 1 + random.nextInt(3); kinds > 0; kinds--) {
            Enum<?>[] group = random.nextInt(3) == 0 ? Operator.Routine.values() : ServerFault.values();
            actions.add(group[random.nextInt(group.length)]);
        }
        int voters = random.nextInt(4) == 0 ? 5 : 3;
        boolean isLong = voters == 3 && mix.leases > 0 && random.nextInt(5) == 0;
        return new Plan(Kind.MINORITY, voters, mix, actions, isLong, random.nextBoolean());
    }
}
