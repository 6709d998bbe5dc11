package io.canvass.kv.node.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

import org.springframework.util.unit.DataSize;

/** Explains a {@link Capacity}: in the log at startup, and in refusals. Thread-safe. */
public final class CapacityReport {
    private static final int MIB_SHIFT = 20;
    private static final String HEAP = "give the node a larger heap (-Xmx, or the container's memory limit)";
    private static final String FILES = "raise the limit on open files (ulimit -n)";
    private static final String CONNECTIONS = "server.tomcat.max-connections";

    private final KvProperties settings;
    private final Capacity.Port port;
    private final Resources resources;
    private final Map<String, String> remedies = new ConcurrentHashMap<>();

    /** A setting, and what is left of it. */
    private record Limit(long wanted, long enforced) {
        String lowering(String name) {
            return name.endsWith("-size") ? " from " + size(wanted) + " to " + size(enforced) : " from " + wanted + " to " + enforced;
        }
    }

    CapacityReport(KvProperties settings, Capacity.Port port, Resources resources) {
        this.settings = settings;
        this.port = port;
        this.resources = resources;
    }

    Capacity capacity() {
        return Capacity.of(settings, port, resources);
    }

    String limits() {
        Capacity capacity = capacity();
        return "With a heap of " + size(resources.heapBytes()) + " and " + resources.openFiles() + " open files, this node serves "
                + capacity.connections() + " connections, " + capacity.watches() + " watches, " + capacity.waiters() + " waiters and "
                + capacity.activeRequests() + " other requests at once. It holds up to " + size(capacity.bodyBytes())
                + " of request bodies, " + size(capacity.resultBytes()) + " of responses and " + capacity.leases()
                + " leases";
    }

    /** Names the settings that the node cannot afford, and the remedy. Empty if it serves them all. */
    Optional<String> lowered() {
        List<String> lowered = new ArrayList<>();
        Set<String> steps = new LinkedHashSet<>();
        limitsWith(port, resources).forEach((name, limit) -> {
            if (limit.enforced < limit.wanted) {
                lowered.add(name + limit.lowering(name));
                steps.add(whatRaises(name, limit));
            }
        });
        return lowered.isEmpty() ? Optional.empty() : Optional.of("These limits are lowered to fit: " + String.join(", ", lowered)
                + ". To raise them, " + String.join(" and ", steps) + " (docs/operate/sizing.md)");
    }

    /**
     * The sentences to append to a refusal, with a leading space. They say what raises the limit. Empty unless the node's resources
     * can affect it.
     *
     * @param limit the name of a setting or budget
     */
    public String remedy(String limit) {
        return remedies.computeIfAbsent(limit, name -> switch (name) {
            case "capacity.waiters" -> ofSetting("kv.lock.max-waiting");
            case "capacity.log_bytes" -> ofSetting("kv.raft.max-uncommitted-size");
            case "capacity.active_requests" -> capacity().activeRequests() < capacity().connections() ? toRaise(HEAP) : ofSetting(CONNECTIONS);
            case "capacity.etcd_calls" -> toRaise(etcdCalls(moreHeap()) > etcdCalls(resources) ? HEAP : "raise kv.etcd.max-connections");
            case "capacity.scans" -> toRaise("give the node more processors");
            case "capacity.store_reads", "capacity.proposals" -> "";
            default -> name.startsWith("capacity.") ? toRaise(HEAP) : ofSetting(name);
        });
    }

    private String ofSetting(String name) {
        Limit limit = limitsWith(port, resources).get(name);
        if (limit == null) {
            return "";
        }
        return limit.enforced == limit.wanted
                ? toRaise("raise " + name)
                : (limit.wanted < 0 ? "" : " This node lowered " + name + limit.lowering(name) + ".") + toRaise(whatRaises(name, limit));
    }

    private static String toRaise(String step) {
        return " For a higher limit, " + step + ".";
    }

    /** Tries more of each resource, so that the answer follows every change of the budgets' formulas. */
    private String whatRaises(String name, Limit limit) {
        Predicate<Map<String, Limit>> helps = limits -> limits.getOrDefault(name, limit).enforced > limit.enforced;
        if (helps.test(limitsWith(port, moreHeap()))) {
            return HEAP;
        }
        if (helps.test(limitsWith(port, new Resources(resources.heapBytes(), Integer.MAX_VALUE)))) {
            return FILES;
        }
        return helps.test(limitsWith(new Capacity.Port(-1, port.tls(), port.http2(), port.buffers()), resources)) ? "raise " + CONNECTIONS : HEAP;
    }

    private Resources moreHeap() {
        return new Resources(2 * resources.heapBytes(), resources.openFiles());
    }

    private int etcdCalls(Resources available) {
        return EtcdCapacity.of(settings.etcd(), port, available).calls();
    }

    private Map<String, Limit> limitsWith(Capacity.Port http, Resources available) {
        Capacity capacity = Capacity.of(settings, http, available);
        KvProperties.Raft raft = RaftSettings.fitted(settings.raft(), capacity);
        Map<String, Limit> limits = new LinkedHashMap<>();
        limits.put(CONNECTIONS, new Limit(http.maxConnections(), capacity.connections()));
        limits.put("kv.watch.max-streams", new Limit(settings.watch().maxStreams(), capacity.watches()));
        limits.put("kv.lock.max-waiting", new Limit(settings.lock().maxWaiting(), capacity.waiters()));
        limits.put("kv.watch.max-buffered-size", atMost(settings.watch().maxBufferedSize(), capacity.watchBufferBytes()));
        limits.put("kv.raft.max-uncommitted-size", atMost(settings.raft().maxUncommittedSize(), raft.maxUncommittedSize().toBytes()));
        limits.put("kv.raft.max-in-flight-size", atMost(settings.raft().maxInFlightSize(), raft.maxInFlightSize().toBytes()));
        limits.put("kv.raft.max-tail-size", atMost(settings.raft().maxTailSize(), raft.maxTailSize().toBytes()));
        limits.put("kv.forward.max-in-flight-size", atMost(settings.forward().maxInFlightSize(), capacity.logBytes()));
        if (settings.etcd().isOn()) {
            limits.put("kv.etcd.max-connections",
                    new Limit(settings.etcd().maxConnections(), EtcdCapacity.of(settings.etcd(), http, available).connections()));
        }
        return limits;
    }

    private static Limit atMost(DataSize setting, long bytes) {
        return new Limit(setting.toBytes(), Math.min(setting.toBytes(), bytes));
    }

    private static String size(long bytes) {
        return (bytes >> MIB_SHIFT) + " MiB";
    }
}
