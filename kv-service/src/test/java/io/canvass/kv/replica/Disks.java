package io.canvass.kv.replica;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.canvass.kv.disk.FreeSpace;
import io.canvass.kv.disk.FullDisk;

/** Disks for tests of what is not about disks. */
public final class Disks {
    private Disks() {}

    /** One that no write is refused for. */
    public static SpaceGuard withRoom() {
        FreeSpace space = FreeSpace.watch(List.of(Path.of("")), 0, Duration.ofMinutes(1));
        space.close();
        return new SpaceGuard(space);
    }

    /** One that a leader refuses writes for. */
    static SpaceGuard full() {
        return new SpaceGuard(FullDisk.measured());
    }
}
