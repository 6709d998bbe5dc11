package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.canvass.kv.node.Node;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.service.Repeat;
import io.canvass.proto.kv.v1.AddMember;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compact;
import io.canvass.proto.kv.v1.RemoveMember;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.TransferLeadership;
import io.canvass.raft.simulation.ServerFault;

/**
 * Harms or maintains one node after another, and waits until each is back. Meanwhile the clients of all other nodes must
 * notice nothing but a pause. Five voters have two operators, whose faults overlap.
 */
class Operator extends SimulatedClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** Leases may outlive a stall by its length and this time. */
    private static final Duration STALL_MARGIN = Duration.ofSeconds(13);

    private final boolean isSlow;

    enum Routine {
        HANDOVER,
        RESTART,
        COMPACTION,
        ABSENT_MEMBER
    }

    /** @param number the second operator takes long to repair a fault */
    Operator(NodeRun world, int number) {
        super(world, "operator", number);
        this.isSlow = number > 0;
    }

    @Override
    Caller caller(Node node) {
        return node.security.isOn() ? new Caller.FileAdmin() : new Caller.Anybody();
    }

    @Override
    void act() {
        pause(Duration.ofSeconds(isSlow ? 1 : 3));
        int victim = random.nextBoolean() ? run.leader().orElse(0) : random.nextInt(run.voters());
        if (world.mayHarm(isSlow) && victim < run.voters() && cluster.isSound(victim)) {
            Enum<?> action = world.plan.actions().get(random.nextInt(world.plan.actions().size()));
            run.trace("operator", () -> action + " n" + victim);
            cluster.count(action.name());
            if (action instanceof ServerFault fault) {
                harm(victim, fault);
            } else {
                maintain(victim, (Routine) action);
            }
        }
    }

    @Override
    Optional<String> missing(long sinceNanos) {
        return Optional.empty();
    }

    private void harm(int victim, ServerFault fault) {
        world.beginHarm(victim);
        world.beginStall();
        outside(() -> run.strike(victim, fault));
        boolean lasts = isSlow || (run.voters() == 3 && random.nextInt(3) == 0);
        sleep(Duration.ofMillis(lasts ? random.nextInt(isSlow ? 28_000 : 10_000, 35_000) : random.nextInt(9000)));
        outside(() -> run.repair(victim));
        run.in(STALL_MARGIN.toNanos(), world::endStall);
        awaitReturn(victim);
    }

    void maintain(int victim, Routine routine) {
        switch (routine) {
            case HANDOVER -> administer(AdminRequest.newBuilder().setTransfer(TransferLeadership.newBuilder().setTo("n" + victim)));
            case RESTART -> restart(victim, () -> {
                cluster.versions[victim] = random.nextBoolean() ? NodeCluster.NEWEST : cluster.versions[victim];
            });
            case COMPACTION -> write(Command.newBuilder()
                    .setCompact(Compact.newBuilder().setRevision(Math.max(1, history.acknowledged() - random.nextInt(20))))
                    .build());
            case ABSENT_MEMBER -> {
                String id = "n" + run.voters();
                administer(run.isMember(run.voters())
                        ? AdminRequest.newBuilder().setRemove(RemoveMember.newBuilder().setId(id))
                        : AdminRequest.newBuilder().setAdd(AddMember.newBuilder().setId(id).setAddress(id + ":7000")));
            }
        }
    }

    void restart(int victim, Runnable meanwhile) {
        world.beginHarm(victim);
        cluster.process(victim).orElseThrow().stop().join();
        outside(() -> {
            run.stop(victim);
            meanwhile.run();
        });
        pause(Duration.ofSeconds(3));
        outside(() -> run.start(victim));
        awaitReturn(victim);
    }

    private void awaitReturn(int victim) {
        long repaired = run.now();
        // A node's verdict about itself takes a few seconds to change.
        for (long readyNanos = repaired; run.now() - readyNanos < Duration.ofSeconds(4).toNanos(); pause(Duration.ofMillis(400))) {
            readyNanos = cluster.isReady(victim) ? readyNanos : run.now();
            Checks.require(readyNanos - repaired < TIMEOUT.toNanos(), "NodesReturn", () -> "n" + victim + " is not ready: "
                    + cluster.process(victim).flatMap(process -> process.node.health.notReady()).orElse("it is down"));
        }
        world.endHarm(victim);
    }

    /** The leader may refuse, for example while a voter is down. */
    private void administer(AdminRequest.Builder request) {
        chooseSoundNode();
        try {
            send((node, _) -> node.admin.ask(request.build(), TIMEOUT)).join();
        } catch (CompletionException _) {
            cluster.count("admin request failed");
        }
    }

    Result write(Command command) {
        chooseSoundNode();
        return call("operator's write", (node, _) -> node.services.writes.write(command, Repeat.SAFE));
    }

    private void chooseSoundNode() {
        server = random.nextInt(run.voters());
        while (!cluster.isSound(server)) {
            server = (server + 1) % run.voters();
        }
    }

    /** Processes start and stop only between the turns of threads. */
    void outside(Runnable action) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        run.in(0, () -> {
            action.run();
            done.complete(true);
        });
        done.join();
    }
}
