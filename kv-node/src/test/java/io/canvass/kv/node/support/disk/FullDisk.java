package io.canvass.kv.node.support.disk;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A disk without free space. */
public final class FullDisk {
    private FullDisk() {}

    public static FreeSpace measured() {
        FreeSpace space = new FreeSpace(
                List.of(Path.of("")), 10, Duration.ofMinutes(1), _ -> new FreeSpace.Capacity(0, 100), System::nanoTime);
        space.measure();
        return space;
    }
}
