package io.canvass.kv.node.cluster.membership;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.runtime.RaftStatus;

/**
 * Lets a member that hears from no leader ask whether it was removed while it was disconnected. It has to ask, because a
 * removed member no longer receives the log. Only a newer, committed configuration from a leader counts as proof. A node that
 * never saw itself added uses {@link Joiner} instead. Call {@link #tick} from one thread.
 */
final class RemovalInquiry {
    /** How long the leader must be silent, and also the interval between inquiries. */
    static final Duration AFTER = Duration.ofSeconds(10);

    /** The most addresses that one inquiry asks. */
    private static final int MAX_ASKED = 100;

    private final RaftAccess raft;
    private final Function<String, CompletableFuture<NodeInfo>> ask;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final boolean founder;
    private final AtomicReference<Optional<Removal>> found = new AtomicReference<>(Optional.empty());
    private Optional<Long> silentSince = Optional.empty();

    /**
     * @param ask queries the node at an address
     * @param founder whether this replica is an initial member
     */
    RemovalInquiry(
            RaftAccess raft, Function<String, CompletableFuture<NodeInfo>> ask, LongSupplier nanoTime,
            InstantSource clock, boolean founder) {
        this.clock = clock;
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
            inquire(status.peers().stream().map(peer -> peer.address()).toList());
        }
        return found.get();
    }

    /** The leader may have joined after this node left, so the members that a peer lists are asked too. */
    private void inquire(List<String> addresses) {
        Set<String> asked = ConcurrentHashMap.newKeySet();
        asked.addAll(addresses);
        addresses.forEach(address -> inquire(address, asked));
    }

    private void inquire(String address, Set<String> asked) {
        CompletableFuture<?> _ = ask.apply(address).thenAccept(info -> {
            RaftStatus status = raft.status();
            boolean ours = info.clusterId().filter(status.clusterId()::equals).isPresent();
            if (!(ours
                    && info.state() instanceof NodeInfo.Formed formed
                    && isNewer(formed, status)
                    && formed.configuration().members().stream().noneMatch(member -> member.key().matches(status.self())))) {
                return;
            }
            if (formed.leads() && formed.committed()) {
                found.set(Optional.of(new Removal(clock.instant(), status.epoch(), formed.index())));
                return;
            }
            for (Configuration.Member member : formed.configuration().members()) {
                if (asked.size() < MAX_ASKED && asked.add(member.address())) {
                    inquire(member.address(), asked);
                }
            }
        });
    }

    /**
     * Whether the configuration follows this node's membership. The last one in the node's own log may be the removal,
     * whose commit it has missed, or a change that was lost. The earlier ones are committed. A leader that reports one
     * of those may have been deposed, so it proves nothing.
     */
    private boolean isNewer(NodeInfo.Formed formed, RaftStatus status) {
        if (formed.index() > status.configurationIndex()) {
            return true;
        }
        List<Configuration> earlier = status.configurations().subList(0, status.configurations().size() - 1);
        boolean wasMember = earlier.stream()
                .flatMap(configuration -> configuration.members().stream())
                .anyMatch(member -> founder ? member.key().matches(status.self()) : member.key().equals(status.self()));
        return wasMember
                && formed.index() > status.log().commitIndex()
                && (formed.index() == status.configurationIndex() || !earlier.contains(formed.configuration()));
    }
}
