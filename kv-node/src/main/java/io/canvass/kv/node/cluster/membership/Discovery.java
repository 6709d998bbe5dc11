package io.canvass.kv.node.cluster.membership;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.store.model.Commands;
import io.canvass.proto.kv.v1.JoinReply;
import io.canvass.proto.kv.v1.JoinRequest;
import io.canvass.raft.bootstrap.Bootstrap;
import io.canvass.raft.bootstrap.BootstrapDecision;
import io.canvass.raft.bootstrap.BootstrapSettings;
import io.canvass.raft.bootstrap.Greeting;
import io.canvass.raft.bootstrap.NodeReport;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives {@link Bootstrap} for a node with an empty data directory. It polls the initial voters and answers their
 * queries until there is a decision, with no time limit.
 *
 * <p>All state belongs to one thread. Any thread may call {@link #info}, {@link #heard}, {@link #greeted} and
 * {@link #waitsFor}.
 */
final class Discovery implements MembersService.Node, AutoCloseable {
    static final Duration ASK_EVERY = Duration.ofMillis(250);
    static final Duration SAY_EVERY = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);

    private final BootstrapSettings settings;
    private final NodeInfo self;
    private final MemberCalls calls;
    private final Bootstrap bootstrap;
    private final ScheduledExecutorService thread = new GuardedScheduler("kv-discovery");
    private final CompletableFuture<BootstrapDecision> decision = new CompletableFuture<>();
    private final Set<String> asked = new HashSet<>();
    private final Map<String, NodeInfo> answers = new HashMap<>();
    private volatile Map<String, String> waitsFor = Map.of();
    private volatile int initialVersion;

    /**
     * Create this after opening the peer port.
     *
     * @param self this node's description during discovery
     */
    Discovery(BootstrapSettings settings, NodeInfo self, MemberCalls calls) {
        this.settings = settings;
        this.self = self;
        this.calls = calls;
        this.bootstrap = new Bootstrap(settings, self.nextDirectoryId(), System.nanoTime());
    }

    /** Starts polling. Call it once. */
    void start() {
        String others = settings.others().stream().map(Discovery::text).collect(Collectors.joining(", "));
        if (!settings.isInitialVoter()) {
            LOG.info("{} has no data yet and is not an initial voter. Contacting these nodes to join their cluster: {}",
                    settings.nodeId(), others);
        } else if (!others.isEmpty()) {
            LOG.info("{} has no data yet. Contacting the other initial voters: {}", settings.nodeId(), others);
        }
        onThread(this::decide);
        every(ASK_EVERY, 0, this::ask);
        every(SAY_EVERY, SAY_EVERY.toMillis(), this::say);
    }

    private void every(Duration interval, long firstMillis, Runnable task) {
        ScheduledFuture<?> _ =
                thread.scheduleWithFixedDelay(task, firstMillis, interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Completes with the final decision, never with {@link BootstrapDecision.Wait}. */
    CompletableFuture<BootstrapDecision> decision() {
        return decision;
    }

    /** See {@link NodeInfo#initialVersion}. Set before the decision completes. */
    int initialVersion() {
        return initialVersion;
    }

    /** The reason for waiting for each node, by node ID. */
    Map<String, String> waitsFor() {
        return waitsFor;
    }

    @Override
    public NodeInfo info() {
        return self;
    }

    /**
     * A discovery query also describes its sender. If two nodes conflict, both therefore see the conflict, even if one of
     * them exits first.
     */
    @Override
    public void heard(NodeInfo other) {
        onThread(() -> {
            boolean listed = settings.others().stream().anyMatch(member -> isNamed(member, other));
            if (listed) {
                learn(other);
            } else if (other.state() instanceof NodeInfo.Unformed(Configuration list, var _) && names(list)) {
                Bootstrap.contradiction(settings, other.nodeId(), other.report())
                        .ifPresent(why -> decided(new BootstrapDecision.Refuse(why)));
            } else if (other.state() instanceof NodeInfo.Formed formed) {
                MembershipController.memberOf(formed.configuration(), settings.nodeId())
                        .ifPresent(member ->
                                greeted(new Greeting(other.clusterId().orElseThrow(), other.replica(), member.key())));
            }
        });
    }

    /** Reports a handshake from a member of an existing cluster. */
    void greeted(Greeting greeting) {
        onThread(() -> {
            bootstrap.called(greeting);
            decide();
        });
    }

    @Override
    public JoinReply join(JoinRequest request) {
        return JoinReply.newBuilder()
                .setAnswer(JoinReply.Answer.WAITS)
                .setDetail(settings.nodeId() + " has not started yet")
                .build();
    }

    private boolean names(Configuration list) {
        return MembershipController.memberOf(list, settings.nodeId()).isPresent();
    }

    private static boolean isNamed(Member member, NodeInfo info) {
        return member.key().nodeId().equals(info.nodeId());
    }

    // ---- discovery thread

    private void ask() {
        for (Member other : settings.others()) {
            String id = other.key().nodeId();
            if (asked.add(id)) {
                CompletableFuture<?> _ = calls.discover(other.address(), Optional.of(self))
                        .whenComplete((info, failure) -> onThread(() -> {
                            asked.remove(id);
                            if (failure != null) {
                                learn(id, new NodeReport.Silent(MemberCalls.reason(failure)));
                            } else if (isNamed(other, info)) {
                                learn(info);
                            } else {
                                learn(id, new NodeReport.Silent(
                                        "a different node, " + info.nodeId() + ", answers at " + other.address()));
                            }
                        }));
            }
        }
    }

    private void learn(NodeInfo other) {
        int version = other.metadata().maxVersion();
        if (version < Commands.FLOOR) {
            learn(other.nodeId(), new NodeReport.Silent("it supports protocol versions up to " + version + ", but this"
                    + " release needs " + Commands.FLOOR + ". Stop all nodes, and start all on the new release"));
        } else {
            answers.put(other.nodeId(), other);
            learn(other.nodeId(), other.report());
        }
    }

    private void learn(String id, NodeReport what) {
        bootstrap.heard(id, what);
        decide();
    }

    private void decide() {
        if (decision.isDone()) {
            return;
        }
        BootstrapDecision next = bootstrap.decide(System.nanoTime());
        if (next instanceof BootstrapDecision.Wait(Map<String, NodeReport> nodes, long listenNanos)) {
            waitsFor = BootstrapMessages.waits(nodes);
            if (listenNanos > 0) {
                ScheduledFuture<?> _ = thread.schedule(this::decide, listenNanos, TimeUnit.NANOSECONDS);
            }
        } else {
            decided(next);
        }
    }

    private void decided(BootstrapDecision end) {
        if (!decision.isDone()) {
            waitsFor = Map.of();
            initialVersion = initialVersionAt(end);
            decision.complete(end);
        }
    }

    /** The first node that forms a cluster has heard every voter's version, and passes the lowest on to the others. */
    private int initialVersionAt(BootstrapDecision end) {
        return answers.values().stream().mapToInt(NodeInfo::initialVersion).filter(told -> told > 0).min()
                .orElseGet(() -> end instanceof BootstrapDecision.Form
                        ? answers.values().stream().mapToInt(voter -> voter.metadata().maxVersion())
                                .reduce(self.metadata().maxVersion(), Math::min)
                        : 0);
    }

    private void say() {
        if (!decision.isDone() && !waitsFor.isEmpty()) {
            LOG.info("{} is waiting for {}", settings.nodeId(), settings.others().stream()
                    .filter(other -> waitsFor.containsKey(other.key().nodeId()))
                    .map(other -> text(other) + " (" + waitsFor.getOrDefault(other.key().nodeId(), "") + ")")
                    .collect(Collectors.joining(", ")));
        }
    }

    private static String text(Member member) {
        return member.key().nodeId() + " at " + member.address();
    }

    private void onThread(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException _) {
            // Discovery has already finished.
        }
    }

    @Override
    public void close() {
        List<Runnable> _ = thread.shutdownNow();
    }
}
