package io.canvass.kv.node.config;

import io.canvass.raft.system.OpenFiles;

/**
 * What the process has, from which its {@link Capacity} follows.
 *
 * @param heapBytes the maximum heap size
 * @param openFiles the limit on file descriptors
 */
public record Resources(long heapBytes, long openFiles) {
    public static Resources ofThisProcess() {
        return new Resources(Runtime.getRuntime().maxMemory(), OpenFiles.ofThisProcess().limit());
    }
}
