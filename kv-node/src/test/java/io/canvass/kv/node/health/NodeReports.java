package io.canvass.kv.node.health;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import io.canvass.kv.node.Node;
import io.canvass.kv.node.replication.Reporter;
import io.canvass.proto.kv.v1.AlarmsResponse;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

/** What a node without Spring would answer for its health, its metrics and the console. */
public final class NodeReports {
    private final Node node;
    private final Reporter reporter;
    private final MeterRegistry registry = new SimpleMeterRegistry();

    public NodeReports(Node node) {
        this.node = node;
        reporter = new NodeReporter(node.health, node.replica, node.store, node.freeSpace, new UsedSpace(Map::of),
                new RequestCounts(new SimpleMeterRegistry()), Optional.empty(), "test");
        new RaftMeters(node.replica, node.health, node.replica, node.outcomes, Map::of).bindTo(registry);
    }

    public Map<String, Object> health() {
        return node.health.cluster().getDetails();
    }

    /** A field of the health report's {@code quorum}. */
    public int quorum(String field) {
        Map<?, ?> quorum = (Map<?, ?>) Objects.requireNonNull(health().get("quorum"));
        return (Integer) Objects.requireNonNull(quorum.get(field));
    }

    public int gauge(String name, String... tags) {
        return (int) registry.get(name).tags(tags).gauge().value();
    }

    public AlarmsResponse answer() {
        return AlarmsResponse.newBuilder()
                .addAllAlarms(node.health.alarms())
                .setNotReady(node.health.notReady().orElse(""))
                .setStatus(reporter.status())
                .setElections(reporter.elections())
                .build();
    }
}
