package io.canvass.kv.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes a {@link Capacity} for the log at startup. */
record CapacityReport(KvProperties settings, Capacity.Port port, Resources resources) {
    private static final int MIB_SHIFT = 20;
    private static final long PLENTY = 1L << 50;

    Capacity capacity() {
        return Capacity.of(settings, port, resources);
    }

    String limits() {
        Capacity capacity = capacity();
        return "With a heap of " + size(resources.heapBytes()) + " and " + resources.openFiles() + " open files, this node serves "
                + capacity.connections() + " connections, " + capacity.watches() + " watches, " + capacity.waiters() + " waiters and "
                + capacity.activeRequests() + " other requests at once. It holds up to " + size(capacity.bodyBytes())
                + " of request bodies and " + size(capacity.resultBytes()) + " of responses";
    }

    /** Names the settings that the node cannot afford, and the remedy. Empty if it serves them all. */
    Optional<String> lowered() {
        List<String> lowered = loweredWith(resources);
        if (lowered.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("These limits are lowered to fit: " + String.join(", ", lowered) + ". To raise them, " + remedy()
                + " (docs/operate/sizing.md)");
    }

    /** Names each resource that would still lower a limit if the others were plentiful. */
    private String remedy() {
        List<String> withPlenty = loweredWith(new Resources(PLENTY, PLENTY));
        List<String> steps = new ArrayList<>();
        if (!loweredWith(new Resources(resources.heapBytes(), PLENTY)).equals(withPlenty)) {
            steps.add("give the node a larger heap (-Xmx, or the container's memory limit)");
        }
        if (!loweredWith(new Resources(PLENTY, resources.openFiles())).equals(withPlenty)) {
            steps.add("raise the limit on open files (ulimit -n)");
        }
        if (!withPlenty.isEmpty()) {
            steps.add("raise server.tomcat.max-connections");
        }
        return String.join(" and ", steps);
    }

    private List<String> loweredWith(Resources available) {
        Capacity capacity = Capacity.of(settings, port, available);
        List<String> lowered = new ArrayList<>();
        count(lowered, "server.tomcat.max-connections", port.maxConnections(), capacity.connections());
        count(lowered, "kv.watch.max-streams", settings.watch().maxStreams(), capacity.watches());
        count(lowered, "kv.lock.max-waiting", settings.lock().maxWaiting(), capacity.waiters());
        bytes(lowered, "kv.watch.max-buffered-size", settings.watch().maxBufferedSize().toBytes(), capacity.watchBufferBytes());
        KvProperties.Raft raft = RaftSettings.fitted(settings.raft(), capacity);
        bytes(lowered, "kv.raft.max-uncommitted-size", settings.raft().maxUncommittedSize().toBytes(), raft.maxUncommittedSize().toBytes());
        bytes(lowered, "kv.raft.max-in-flight-size", settings.raft().maxInFlightSize().toBytes(), raft.maxInFlightSize().toBytes());
        bytes(lowered, "kv.raft.max-tail-size", settings.raft().maxTailSize().toBytes(), raft.maxTailSize().toBytes());
        bytes(lowered, "kv.forward.max-in-flight-size", settings.forward().maxInFlightSize().toBytes(), capacity.logBytes());
        return lowered;
    }

    private static void count(List<String> lowered, String name, long wanted, long enforced) {
        if (enforced < wanted) {
            lowered.add(name + " from " + wanted + " to " + enforced);
        }
    }

    private static void bytes(List<String> lowered, String name, long wanted, long enforced) {
        if (enforced < wanted) {
            lowered.add(name + " from " + size(wanted) + " to " + size(enforced));
        }
    }

    private static String size(long bytes) {
        return (bytes >> MIB_SHIFT) + " MiB";
    }
}
