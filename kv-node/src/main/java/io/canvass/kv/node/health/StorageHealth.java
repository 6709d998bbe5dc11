package io.canvass.kv.node.health;

import java.util.LinkedHashMap;
import java.util.Map;

import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.raft.runtime.RaftStatus;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

/** Reports whether the disk accepts writes, and its free space as last measured in the background. */
final class StorageHealth implements HealthIndicator {
    private final NodeHealth node;
    private final StorageSizes sizes;
    private final FreeSpace space;
    private final String directory;

    StorageHealth(NodeHealth node, StorageSizes sizes, FreeSpace space, String directory) {
        this.node = node;
        this.sizes = sizes;
        this.space = space;
        this.directory = directory;
    }

    @Override
    public Health health() {
        NodeStatus nodeStatus = node.nodeStatus();
        RaftStatus status = nodeStatus.status();
        boolean works = status.halted().isEmpty() && !nodeStatus.isWriteStuck();
        Health.Builder health = Health.status(works ? Status.UP : Status.DOWN)
                .withDetail("directory", directory)
                .withDetail("bytes", Map.copyOf(sizes.bytes()))
                .withDetail("free", space.disks().stream().map(StorageHealth::free).toList())
                .withDetail("durableIndex", status.log().durableIndex())
                .withDetail("stalledWriteMs", status.stalledWriteMillis());
        status.halted().ifPresent(why -> health.withDetail("halted", why));
        return health.build();
    }

    private static Map<String, Object> free(FreeSpace.Disk disk) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("directory", disk.directory().toString());
        row.put("freeBytes", disk.freeBytes());
        row.put("totalBytes", disk.totalBytes());
        row.put("keptFreeBytes", disk.reserveBytes());
        row.put("low", disk.low());
        return row;
    }
}
