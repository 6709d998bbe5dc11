package io.canvass.spring.trials;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.HeldLock;
import io.canvass.client.Lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** One URL with several nodes behind it is as good as several URLs. A cancelled call sends nothing more. A call ends in time. */
final class ConnectionsTrial implements Trial {
    private static final String PREFIX = "connections/";
    /** Far longer than any fault here, but shorter than the idle time after which a node closes a silent connection. */
    private static final Duration PATIENT = Duration.ofSeconds(40);
    private static final Duration HASTY = Duration.ofMillis(700);

    private final Cluster cluster;
    private final Relay relay;
    /** Only for cancelled calls. */
    private final Relay outage;
    private final CanvassClient client;
    private final CanvassClient hasty;
    private final CanvassClient cancelling;
    private final HeldLock held;
    private final Lease lease;
    private final List<Long> watched = new CopyOnWriteArrayList<>();
    private final List<Child> children = new ArrayList<>();
    private final Scenes scenes;
    private long added;
    private long inDoubt;
    private int cancelled;
    private long longestOverrunMillis;

    ConnectionsTrial(Cluster cluster) throws IOException {
        this.cluster = cluster;
        relay = Relay.to(cluster.urls());
        outage = Relay.to(cluster.urls());
        client = CanvassClient.builder().nodes(relay.url()).timeout(PATIENT).build();
        hasty = CanvassClient.builder().nodes(relay.url()).timeout(HASTY).build();
        cancelling = CanvassClient.builder().nodes(outage.url()).timeout(PATIENT).build();
        held = client.lock(PREFIX + "held").ttl(PATIENT).tryAcquire().orElseThrow();
        lease = client.lease(PATIENT);
        client.watch(PREFIX + "count", (revision, changes) -> watched.add(Long.valueOf(changes.get(0).value().orElseThrow().text())));
        Map<String, Scenes.Scene> all = new HashMap<>(
                Map.of("fault", this::fault, "silence", this::silence, "hasty", this::hasty, "cancel", this::cancel, "wait", this::waitForLock));
        if (RandomTrialsIT.TIME.toSeconds() >= 60) {
            all.put("application", this::disturbApplication);
        }
        scenes = new Scenes(all);
    }

    @Override
    public void step(Random random) throws Exception {
        scenes.playNext(random);
        assertThat(held.isHeld() && lease.isValid()).as("the lock and the lease are kept").isTrue();
    }

    private List<CompletableFuture<Long>> add(int calls) {
        return IntStream.range(0, calls).mapToObj(i -> client.async().add(client.counter(PREFIX + "count"), 1)).toList();
    }

    private void expectSuccess(List<CompletableFuture<Long>> calls) {
        calls.forEach(CompletableFuture::join);
        added += calls.size();
    }

    private void fault(Random random) throws InterruptedException {
        List<CompletableFuture<Long>> before = add(random.nextInt(1, 10));
        relay.disturb(random);
        List<CompletableFuture<Long>> during = add(random.nextInt(1, 10));
        Thread.sleep(random.nextInt(2000));
        relay.heal();
        expectSuccess(before);
        expectSuccess(during);
    }

    /** Many idle connections fall silent. A call must not try them one by one. */
    private void silence(Random random) {
        relay.delay(Duration.ofMillis(100));
        expectSuccess(add(random.nextInt(20, 40)));
        int opened = relay.heal().silence().accepted();
        AtomicInteger wasted = new AtomicInteger();
        relay.tap(sent -> {
            if (sent.startsWith("POST /v1/counters/" + PREFIX + "count") && relay.accepted() == opened) {
                wasted.incrementAndGet();
            }
        });
        expectSuccess(add(1));
        assertThat(wasted.get()).as("attempts on silent connections before a new one").isLessThanOrEqualTo(4);
    }

    private void hasty(Random random) throws Exception {
        relay.disturb(random);
        long start = System.nanoTime();
        CompletableFuture<Long> call = hasty.async().add(hasty.counter(PREFIX + "count"), 1);
        // The fault lasts until the call has ended.
        call.handle((sum, failure) -> true).get(PATIENT.toSeconds() / 2, TimeUnit.SECONDS);
        longestOverrunMillis = Math.max(longestOverrunMillis, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) - HASTY.toMillis());
        relay.heal();
        Optional<Throwable> failure = call.handle((sum, thrown) -> Optional.ofNullable(thrown)).join().map(Throwable::getCause);
        if (failure.isEmpty()) {
            added++;
        } else if (((CanvassException) failure.get()).outcome() == CanvassException.Outcome.UNKNOWN) {
            inDoubt++;
        }
    }

    /** No attempt reaches a node before the call is cancelled, so the key must never exist. */
    private void cancel(Random random) throws Exception {
        String key = PREFIX + "cancelled/" + cancelled++;
        outage.refuse();
        if (random.nextBoolean()) {
            CompletableFuture<?> call = cancelling.async().put(key, new byte[0]).thenApply(written -> true);
            Thread.sleep(random.nextInt(500));
            call.cancel(true);
        } else {
            Thread caller = new Thread(() -> {
                try {
                    cancelling.put(key, "");
                } catch (CanvassException e) {
                    // The interrupt ends the call.
                }
            });
            caller.start();
            Thread.sleep(random.nextInt(500));
            caller.interrupt();
            caller.join();
        }
        // The outage lasts until the relay has refused the connections that were already opening.
        Thread.sleep(500);
        try (Socket last = new Socket(InetAddress.getLoopbackAddress(), URI.create(outage.url()).getPort())) {
            assertThat(last.getInputStream().read()).isNegative();
        }
        outage.heal();
        // A call that went on would try again within a second.
        Thread.sleep(1200);
    }

    private void waitForLock(Random random) throws Exception {
        String name = PREFIX + "awaited";
        HeldLock first = cluster.client().lock(name).ttl(PATIENT).acquire(Duration.ofMinutes(2)).orElseThrow();
        CompletableFuture<Optional<HeldLock>> waiter = client.async().acquire(client.lock(name), Duration.ofMinutes(10));
        Thread.sleep(random.nextInt(500));
        relay.disturb(random);
        first.close();
        relay.heal();
        waiter.get(2, TimeUnit.MINUTES).orElseThrow().close();
    }

    private void disturbApplication(Random random) throws Exception {
        if (!children.isEmpty() && random.nextInt(4) > 0) {
            children.get(children.size() - 1).pause(Duration.ofMillis(random.nextInt(3000)));
            return;
        }
        children.forEach(Child::kill);
        children.add(Child.start(cluster.folder(), Adder.class, relay.url(), PREFIX + "child/" + children.size()).awaitLine("added"));
    }

    /** Adds to a counter of its own, and reports each addition. */
    static final class Adder {
        private Adder() {}

        public static void main(String[] args) throws InterruptedException {
            try (CanvassClient client = CanvassClient.builder().nodes(args[0]).timeout(PATIENT).build()) {
                while (true) {
                    System.out.println("added " + client.counter(args[1]).add(1));
                    Thread.sleep(200);
                }
            }
        }
    }

    @Override
    public String check() throws Exception {
        String played = scenes.finish();
        expectSuccess(add(1));
        long count = cluster.client().counter(PREFIX + "count").get();
        assertThat(count).as("each addition counts once").isBetween(added, added + inDoubt);
        await().atMost(PATIENT).until(() -> watched.size() >= count);
        assertThat(watched).as("the watch").startsWith(LongStream.rangeClosed(1, count).boxed().toArray(Long[]::new));
        assertThat(cluster.client().list(PREFIX + "cancelled/")).as("cancelled writes").isEmpty();
        assertThat(held.isHeld() && lease.isValid()).as("the lock and the lease are kept").isTrue();
        for (Child child : children) {
            List<String> lines = child.lines();
            assertThat(lines).isEqualTo(IntStream.rangeClosed(1, lines.size()).mapToObj(sum -> "added " + sum).toList());
        }
        return played + ", " + added + " additions, " + inDoubt + " in doubt, " + relay.accepted() + " connections, " + children.size()
                + " applications, timeouts at most " + longestOverrunMillis + " ms late";
    }

    @Override
    public void close() throws IOException {
        children.forEach(Child::kill);
        List.of(client, hasty, cancelling).forEach(CanvassClient::close);
        relay.close();
        outage.close();
    }
}
