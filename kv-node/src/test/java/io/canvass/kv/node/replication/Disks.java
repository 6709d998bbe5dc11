package io.canvass.kv.node.replication;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.kv.node.support.disk.FullDisk;
import io.canvass.raft.runtime.Host;

/** Creates {@link SpaceGuard} instances whose disk is always full or never full. */
public final class Disks {
    private Disks() {}

    public static SpaceGuard withRoom() {
        FreeSpace space = FreeSpace.watch(Host.SYSTEM, FreeSpace::measureDisk, List.of(Path.of("")), 0, Duration.ofMinutes(1));
        space.close();
        return new SpaceGuard(space);
    }

    static SpaceGuard full() {
        return new SpaceGuard(FullDisk.measured());
    }
}
