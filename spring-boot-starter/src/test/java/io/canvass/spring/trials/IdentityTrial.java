package io.canvass.spring.trials;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.Entry;
import io.canvass.client.HeldLock;
import io.canvass.client.Lease;
import io.canvass.client.Watch;
import io.canvass.client.WatchListener;
import io.canvass.client.WriteOption;
import io.canvass.test.CanvassServer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Nothing that a client remembers is silently used against another cluster. A relay switches between the three nodes and a single
 * node, which long runs also replace with an empty one.
 */
final class IdentityTrial implements Trial {
    private static final Duration PATIENT = Duration.ofMinutes(1);

    private final String prefix = "identity/" + UUID.randomUUID() + "/";
    private final Cluster cluster;
    private final Relay relay;
    private final CanvassClient watcher;
    private final Scenes scenes;
    private volatile String mirrored = "";
    private Optional<CanvassServer> replacement = Optional.empty();
    private CanvassClient single = patient(CanvassServer.shared().url());
    private Optional<Child> child = Optional.empty();
    private boolean onSingle;
    private int switches;

    IdentityTrial(Cluster cluster) {
        this.cluster = cluster;
        relay = Relay.to(cluster.urls());
        watcher = patient(relay.url());
        watcher.watchWithInitial(prefix + "data/", new Mirror(state -> mirrored = state));
        Map<String, Scenes.Scene> all = new HashMap<>(Map.of(
                "watch", this::watch, "revision", this::revision, "lease and lock", this::leaseAndLock, "lost response", this::lostResponse));
        if (RandomTrialsIT.TIME.toSeconds() >= 60) {
            all.put("application", this::application);
            all.put("wipe", this::wipe);
        }
        scenes = new Scenes(all);
    }

    private static CanvassClient patient(String url) {
        return CanvassClient.builder().nodes(url).timeout(PATIENT).build();
    }

    private CanvassClient current() {
        return onSingle ? single : cluster.client();
    }

    private CanvassClient other() {
        return onSingle ? cluster.client() : single;
    }

    @Override
    public void step(Random random) throws Exception {
        scenes.playNext(random);
        awaitMirrors();
        Thread.sleep(random.nextInt(1500));
    }

    private void awaitMirrors() {
        Map<String, String> stored = new TreeMap<>();
        current().list(prefix + "data/").forEach(entry -> stored.put(entry.key(), entry.text()));
        await().atMost(PATIENT).untilAsserted(() -> assertThat(mirrored).as("the watch").isEqualTo(stored.toString()));
        child.ifPresent(running -> await().atMost(PATIENT).untilAsserted(() ->
                assertThat(running.lines().stream().filter(line -> line.startsWith("{")).toList()).last().isEqualTo(stored.toString())));
    }

    /** Changes both clusters, and points the relay at the other one. */
    private void switchOver(Random random) {
        for (CanvassClient store : List.of(current(), other())) {
            store.put(prefix + "data/" + random.nextInt(8), Integer.toString(random.nextInt()));
            store.delete(prefix + "data/" + random.nextInt(8));
        }
        // A lower revision would reveal the switch even without an identity, so it is often made the higher one.
        long behind = current().put(prefix + "filler", "").revision() - other().put(prefix + "filler", "").revision();
        for (int i = 0; behind < 200 && i <= behind + 5; i++) {
            other().put(prefix + "filler", "");
        }
        redirect();
    }

    private void redirect() {
        onSingle = !onSingle;
        relay.redirect(onSingle ? new String[] {replacement.orElseGet(CanvassServer::shared).url()} : cluster.urls());
        switches++;
    }

    private void watch(Random random) throws Exception {
        CompletableFuture<String> ended = new CompletableFuture<>();
        watcher.watch(prefix + "data/", new WatchListener() {
            @Override
            public void changed(long revision, List<Change> changes) {}

            @Override
            public void ended(CanvassException reason) {
                ended.complete(reason.type());
            }
        });
        relay.disturb(random);
        switchOver(random);
        relay.heal();
        assertThat(ended.get(PATIENT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("cluster-changed");
    }

    private void revision(Random random) {
        try (CanvassClient client = patient(relay.url())) {
            long revision = client.put(prefix + "conditional", "old").revision();
            switchOver(random);
            assertRefused(() -> client.put(prefix + "conditional", "stale", WriteOption.ifRevision(revision)));
            client.put(prefix + "conditional", "new", WriteOption.ifRevision(client.put(prefix + "conditional", "").revision()));
        }
    }

    private void leaseAndLock(Random random) throws Exception {
        String name = prefix + "lock/" + switches;
        try (CanvassClient client = patient(relay.url())) {
            Lease lease = client.lease(Duration.ofSeconds(6));
            HeldLock lock = client.lock(name).ttl(Duration.ofSeconds(6)).tryAcquire().orElseThrow();
            CompletableFuture<Boolean> lost = new CompletableFuture<>();
            lock.onLost(() -> lost.complete(true));
            List<Optional<String>> holders = new CopyOnWriteArrayList<>();
            Watch watch = other().lock(name).watchHolder(holders::add);
            switchOver(random);
            lost.get(PATIENT.toSeconds(), TimeUnit.SECONDS);
            await().atMost(PATIENT).until(() -> !holders.isEmpty());
            watch.close();
            assertThat(holders).as("the holders in the new cluster").containsExactly(Optional.empty());
            assertRefused(() -> client.put(prefix + "leased", "", WriteOption.lease(lease)));
            await().atMost(PATIENT).until(() -> !lease.isValid());
        }
    }

    /** The first cluster has applied the addition, so the second one must not. */
    private void lostResponse(Random random) {
        String name = prefix + "count/" + switches;
        try (CanvassClient client = patient(relay.url())) {
            client.put(prefix + "filler", "");
            relay.loseResponses();
            CompletableFuture<Long> addition = client.async().add(client.counter(name), 1);
            await().pollInterval(Duration.ofMillis(10)).atMost(PATIENT).until(() -> current().counter(name).get() == 1);
            redirect();
            addition.handle((sum, failure) -> true).join();
            assertThat(current().counter(name).get()).as("additions in the new cluster").isZero();
        }
    }

    /** An application sleeps through the switch, or is replaced. */
    private void application(Random random) throws Exception {
        if (child.isEmpty() || random.nextInt(5) == 0) {
            child.ifPresent(Child::kill);
            child = Optional.of(Child.start(cluster.folder(), Mirror.class, relay.url(), prefix + "data/").awaitLine("{"));
        }
        CompletableFuture<Void> switched = CompletableFuture.runAsync(() -> switchOver(random), task -> new Thread(task).start());
        child.orElseThrow().pause(Duration.ofSeconds(2));
        switched.join();
    }

    /** A start takes much processor time, so most turns only switch. */
    private void wipe(Random random) {
        if (onSingle || (replacement.isPresent() && random.nextInt(4) > 0)) {
            switchOver(random);
            return;
        }
        single.close();
        replacement.ifPresent(CanvassServer::close);
        replacement = Optional.of(CanvassServer.start());
        single = patient(replacement.orElseThrow().url());
        redirect();
    }

    private static void assertRefused(Runnable call) {
        assertThat(catchThrowable(call::run)).isInstanceOfSatisfying(CanvassException.class, e -> assertThat(e.type()).isEqualTo("cluster-changed"));
    }

    /** Keeps a copy of a prefix. As an application, it prints the copy after each change. */
    static final class Mirror implements WatchListener {
        private final Map<String, String> copy = new TreeMap<>();
        private final Consumer<String> out;

        Mirror(Consumer<String> out) {
            this.out = out;
        }

        public static void main(String[] args) throws InterruptedException {
            patient(args[0]).watchWithInitial(args[1], new Mirror(System.out::println));
            Thread.sleep(Long.MAX_VALUE);
        }

        @Override
        public void initial(List<Entry> entries, long revision) {
            copy.clear();
            entries.forEach(entry -> copy.put(entry.key(), entry.text()));
            out.accept(copy.toString());
        }

        @Override
        public void changed(long revision, List<Change> changes) {
            changes.forEach(change -> change.value().ifPresentOrElse(entry -> copy.put(change.key(), entry.text()), () -> copy.remove(change.key())));
            out.accept(copy.toString());
        }
    }

    @Override
    public String check() throws Exception {
        String played = scenes.finish();
        awaitMirrors();
        return played + ", " + switches + " switches";
    }

    @Override
    public void close() throws IOException {
        child.ifPresent(Child::kill);
        watcher.close();
        single.close();
        replacement.ifPresent(CanvassServer::close);
        relay.close();
    }
}
