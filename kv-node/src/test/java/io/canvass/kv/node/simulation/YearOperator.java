package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Takes a cluster through a year. The clients work for some seconds, and then hours of idle time are skipped. The first
 * half of the year has the restarts, so that the second shows what grows in a process with age alone.
 */
final class YearOperator extends Operator {
    private static final int DAYS = 365;
    private static final Duration AWAKE = Duration.ofSeconds(2);

    private final List<Footprint> autumn = new ArrayList<>();
    private final List<Footprint> winter = new ArrayList<>();
    private final List<Footprint> totals = new ArrayList<>();
    private final int days;
    private int day;

    /** @param days fewer than 365 shrink the calendar */
    YearOperator(NodeRun world, int days) {
        super(world, 0);
        this.days = days;
    }

    boolean isDone() {
        return day >= days;
    }

    @Override
    void act() {
        if (isDone()) {
            sleep(AWAKE);
            return;
        }
        backUp();
        sleep(AWAKE);
        outside(() -> world.skip(Duration.ofMinutes(random.nextLong(60, 47 * 60))));
        // The leader holds expiries back for three seconds after its clock has jumped.
        sleep(Duration.ofMillis(3500));
        world.countSkippedTime();
        while (day < Math.min(days, Duration.ofNanos(run.skippedNanos()).toDays())) {
            day++;
            IntStream.rangeClosed((day - 1) * DAYS / days + 1, day * DAYS / days).forEach(this::attend);
        }
    }

    private void attend(int date) {
        int victim = date % run.voters();
        if (date % 30 == 0) {
            write(world.tokens.rotation(world.wallMillis()));
            sleep(AWAKE);
            world.tokens.rotated();
            cluster.count("token rotated");
        } else if (date % 14 == 3) {
            maintain(random.nextInt(run.voters()), Routine.HANDOVER);
        } else if (date % 20 == 9) {
            run.shiftWallClock(victim, Duration.ofMinutes(random.nextInt(-120, 120)).toMillis());
            cluster.count("wall clock jumped");
        }
        if (date == 20 || date == 70 || date == 150) {
            IntStream.range(0, run.voters()).forEach(server -> restart(server, () -> {
                cluster.versions[server] = date == 20 ? cluster.versions[server] : NodeCluster.NEWEST;
            }));
            cluster.count("rolling restart");
        } else if (date == 110) {
            restart(victim, () -> run.loseDisk(victim));
            cluster.count("node replaced");
        }
        if (date > 220 && date % 5 == 0) {
            List<Footprint> nodes = cluster.processes().stream().map(Footprint::of).toList();
            (date < 290 ? autumn : winter).addAll(nodes);
            totals.add(Footprint.sum(nodes));
        }
        if (date == DAYS) {
            Footprint.requireLevel(autumn, winter, cluster.counts);
            Footprint.requireNoSteadyGrowth(totals);
        }
    }

    /** Copies the state as a backup does. Writing the archive is not simulated. */
    private void backUp() {
        run.leader().ifPresent(leader -> cluster.process(leader).orElseThrow().run(() -> {
            cluster.process(leader).orElseThrow().node.replica.node().copyStateUnverified().close();
            cluster.count("backup");
            return true;
        }).join());
    }
}
