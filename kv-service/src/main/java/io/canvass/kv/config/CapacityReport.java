package io.canvass.kv.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes a {@link Capacity} for the log at startup. */
record CapacityReport(KvProperties settings, Capacity.Port port, Resources resources) {
    private static final int MIB_SHIFT = 20;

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
        Capacity capacity = capacity();
        List<String> lowered = new ArrayList<>();
        count(lowered, "server.tomcat.max-connections", port.maxConnections(), capacity.connections());
        count(lowered, "kv.watch.max-streams", settings.watch().maxStreams(), capacity.watches());
        count(lowered, "kv.lock.max-waiting", settings.lock().maxWaiting(), capacity.waiters());
        bytes(lowered, "kv.watch.max-buffered-size", settings.watch().maxBufferedSize().toBytes(), capacity.watchBufferBytes());
        if (lowered.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("These limits are lowered to fit: " + String.join(", ", lowered) + ". To raise them, " + remedy()
                + " (docs/sizing.md)");
    }

    private String remedy() {
        Capacity capacity = capacity();
        Capacity withFiles = Capacity.of(settings, port, new Resources(resources.heapBytes(), Integer.MAX_VALUE));
        List<String> steps = new ArrayList<>();
        if (withFiles.connections() > capacity.connections()) {
            steps.add("raise the limit on open files (ulimit -n)");
        }
        if (capacity.connections() == port.maxConnections()
                && capacity.watches() + capacity.waiters() < settings.watch().maxStreams() + settings.lock().maxWaiting()) {
            steps.add("raise server.tomcat.max-connections");
        }
        steps.add("give the node a larger heap (-Xmx, or the container's memory limit)");
        return String.join(" and ", steps);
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
