package io.canvass.spring.trials;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Work under a lock ends before the lock is given away, or its holder is told in time. Three {@link JobsApplication}s compete,
 * each through its own relay. Two run in this JVM, where a graceful restart is cheap. The third is a process, which is also paused
 * and killed.
 */
final class LocksTrial implements Trial {
    private static final int CHILD = 2;
    private static final Duration CHILD_LIFE = Duration.ofSeconds(25);
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final List<String> GUARDS = List.of("lock", "leader", "shedlock");
    private static final String AWAITS =
            "--spring.task.execution.shutdown.await-termination=true --spring.task.execution.shutdown.await-termination-period=1m"
                    + " --spring.task.scheduling.shutdown.await-termination=true --spring.task.scheduling.shutdown.await-termination-period=1m";

    private final Cluster cluster;
    private final List<Relay> relays;
    private final List<ConfigurableApplicationContext> applications = new ArrayList<>();
    private final Map<String, JobRecord> jobs = new ConcurrentHashMap<>();
    private final List<String> unexpected = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private Child child;
    private long childStartNanos = System.nanoTime();
    private volatile int lockHolder;

    LocksTrial(Cluster cluster) throws IOException {
        this.cluster = cluster;
        this.relays = Stream.generate(() -> Relay.to(cluster.urls())).limit(3).toList();
        Random first = new Random(0);
        this.child = Child.start(cluster.folder(), JobsApplication.class, arguments(CHILD, first));
        for (int i = 0; i < CHILD; i++) {
            applications.add(JobsApplication.start(this::record, arguments(i, first)));
        }
        child.awaitLine("STARTED");
    }

    private String[] arguments(int number, Random random) {
        return ("--canvass.nodes=" + relays.get(number).url() + " --trial.name=" + number + " --trial.seed=" + random.nextLong()
                        + " --spring.threads.virtual.enabled=" + random.nextBoolean() + " --spring.main.keep-alive=" + (number == CHILD)
                        + (random.nextBoolean() ? " " + AWAITS : ""))
                .split(" ", -1);
    }

    private void record(String line) {
        if (line.startsWith(JobsApplication.UNEXPECTED)) {
            unexpected.add(line);
        }
        JobRecord.parse(line).ifPresent(job -> {
            jobs.put(job.id(), job);
            int application = Integer.parseInt(job.application());
            if (job.guard().equals("lock") && application != CHILD) {
                lockHolder = application;
            }
        });
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    @Override
    public void step(Random random) throws Exception {
        Thread.sleep(random.nextInt(300, 1500));
        int number = random.nextInt(relays.size());
        int choice = random.nextInt(10);
        if (System.nanoTime() - childStartNanos > CHILD_LIFE.toNanos()) {
            restartChild(random);
        } else if (choice < 3) {
            restart(choice == 0 ? number % CHILD : lockHolder, random);
        } else if (choice < 5) {
            child.pause(Duration.ofMillis(random.nextInt(200, 5000)));
            count("pauses");
        } else {
            relays.get(number).disturb(random);
            Thread.sleep(random.nextInt(200, 4500));
            relays.get(number).heal();
            count("network faults");
        }
    }

    private void restart(int number, Random random) {
        applications.get(number).close();
        applications.set(number, JobsApplication.start(this::record, arguments(number, random)));
        count("graceful restarts");
    }

    private void restartChild(Random random) throws Exception {
        if (random.nextBoolean()) {
            child.kill();
            count("kills");
        } else {
            child.stop();
            count("SIGTERMs");
        }
        child.lines().forEach(this::record);
        child = Child.start(cluster.folder(), JobsApplication.class, arguments(CHILD, random));
        childStartNanos = System.nanoTime();
    }

    @Override
    public String check() throws Exception {
        child.kill();
        count("kills");
        child.lines().forEach(this::record);
        for (String guard : GUARDS) {
            long since = System.nanoTime();
            await("a job after the faults: " + guard).atMost(LIMIT).until(() -> has(job -> job.guard().equals(guard) && job.beginNanos() - since > 0));
        }
        provokeWhatIsMissing();
        applications.forEach(ConfigurableApplicationContext::close);
        assertThat(unexpected).isEmpty();
        GUARDS.forEach(this::checkJobs);
        assertThat(counts).containsKeys("jobs during a shutdown", "overlaps");
        return counts.toString();
    }

    private boolean has(Predicate<JobRecord> wanted) {
        return jobs.values().stream().anyMatch(wanted);
    }

    /** A short run may have had no shutdown under a job, or no job that outlived its lock. */
    private void provokeWhatIsMissing() throws InterruptedException {
        Random random = new Random(0);
        for (int i = 0; i < 20 && !has(JobRecord::closing); i++) {
            Thread.sleep(500);
            restart(lockHolder, random);
        }
        for (int i = 0; i < 20 && !hasOverlap(); i++) {
            Relay relay = relays.get(i % CHILD).refuse();
            Thread.sleep(JobsApplication.TTL.toMillis() * 3 / 2);
            relay.heal();
        }
    }

    private boolean hasOverlap() {
        return has(job -> job.heldNanos() != job.aliveNanos()
                && has(next -> next.guard().equals(job.guard()) && next.beginNanos() > job.beginNanos() && next.beginNanos() < job.aliveNanos()));
    }

    private void checkJobs(String guard) {
        List<JobRecord> ordered = jobs.values().stream()
                .filter(job -> job.guard().equals(guard))
                .sorted(Comparator.comparingLong(JobRecord::beginNanos))
                .toList();
        counts.put(guard + " jobs", ordered.size());
        for (int i = 0; i < ordered.size(); i++) {
            JobRecord job = ordered.get(i);
            if (job.closing()) {
                count("jobs during a shutdown");
            }
            if (i + 1 < ordered.size()) {
                checkPair(job, ordered.get(i + 1));
            }
        }
    }

    private void checkPair(JobRecord job, JobRecord next) {
        String pair = job + " and " + next;
        boolean sameTerm = job.guard().equals("leader") && job.application().equals(next.application());
        if (!job.guard().equals("shedlock")) {
            assertThat(next.token()).as("the token rises: %s", pair).isGreaterThanOrEqualTo(job.token() + (sameTerm ? 0 : 1));
        }
        if (job.aliveNanos() < next.beginNanos()) {
            return;
        }
        count("overlaps");
        assertThat(job.closing() && !job.stalled()).as("a shutdown gave a lock away under its job: %s", pair).isFalse();
        // This holds even in a paused process. A tenth is left for ShedLock's wall clock, which may be slewed.
        assertThat(Duration.ofNanos(next.beginNanos() - job.heldNanos()))
                .as("the time to stop: %s", pair)
                .isGreaterThan(JobsApplication.NOTICE.multipliedBy(9).dividedBy(10));
        if (job.stalled()) {
            count("overlaps after a pause");
        } else {
            assertThat(job.toldNanos()).as("told before the next job: %s", pair).isNotZero().isLessThan(next.beginNanos());
        }
    }

    @Override
    public void close() throws IOException {
        child.close();
        applications.forEach(ConfigurableApplicationContext::close);
        for (Relay relay : relays) {
            relay.close();
        }
    }
}
