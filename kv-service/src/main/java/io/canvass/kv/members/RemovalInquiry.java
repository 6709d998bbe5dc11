package io.canvass.kv.members;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.canvass.kv.replica.RaftAccess;
import io.canvass.raft.runtime.RaftStatus;

/**
 * Lets a member that hears from no leader ask whether it was removed while it was disconnected. It has to ask, because a
 * removed member no longer receives the log. Only a newer, committed configuration from a leader counts as proof. A node that
 * never saw itself added uses {@link Joiner} instead. Call {@link #tick} from one thread.
 */
final class RemovalInquiry {
    /** How long the leader must be silent, and also the interval between inquiries. */
    static final Duration AFTER = Duration.ofSeconds(10);

    private final RaftAccess raft;
    private final Function<String, CompletableFuture<NodeInfo>> ask;
    private final LongSupplier nanoTime;
    private final boolean founder;
    private final AtomicReference<Optional<Removal>> found = new AtomicReference<>(Optional.empty());
    private Optional<Long> silentSince = Optional.empty();

    /**
     * @param ask queries the node at an address
     * @param founder whether this replica is an initial member
     */
    RemovalInquiry(
            RaftAccess raft, Function<String, CompletableFuture<NodeInfo>> ask, LongSupplier nanoTime, boolean founder) {
        this.raft = raft;
        this.ask = ask;
        this.nanoTime = nanoTime;
        this.founder = founder;
    }

    /** Call this about once a second. Returns the removal once it is known. */
    Optional<Removal> tick() {
        RaftStatus status = raft.status();
        long now = nanoTime.getAsLong();
        long age = status.leaderContactAgeMillis();
        // Only direct contact counts: a removed node may still learn the leader's name from other peers.
        boolean hears = status.leads() || (age >= 0 && age < AFTER.toMillis());
        boolean wasMember = founder || status.hasNamed(status.self());
        if (hears || !wasMember) {
            silentSince = Optional.empty();
        } else if (silentSince.isEmpty()) {
            silentSince = Optional.of(now);
        } else if (now - silentSince.get() >= AFTER.toNanos()) {
            silentSince = Optional.of(now);
            status.peers().forEach(peer -> inquire(peer.address()));
        }
        return found.get();
    }

    private void inquire(String address) {
        CompletableFuture<?> _ = ask.apply(address).thenAccept(info -> {
            RaftStatus status = raft.status();
            boolean ours = info.clusterId().filter(status.clusterId()::equals).isPresent();
            if (ours
                    && info.state() instanceof NodeInfo.Formed formed
                    && formed.leads()
                    && formed.committed()
                    && formed.index() > status.configurationIndex()
                    && formed.configuration().members().stream().noneMatch(member -> member.key().matches(status.self()))) {
                found.set(Optional.of(new Removal(Instant.now(), status.epoch(), formed.index())));
            }
        });
    }
}
