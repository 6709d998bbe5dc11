package io.canvass.kv.config;

import java.lang.management.ManagementFactory;

import com.sun.management.UnixOperatingSystemMXBean;

/**
 * What the process has, from which its {@link Capacity} follows.
 *
 * @param heapBytes the maximum heap size
 * @param openFiles the limit on file descriptors
 */
public record Resources(long heapBytes, long openFiles) {
    /** For a system without a limit on file descriptors. */
    private static final long MANY_FILES = 1 << 20;

    public static Resources ofThisProcess() {
        long files = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : MANY_FILES;
        return new Resources(Runtime.getRuntime().maxMemory(), files > 0 ? files : MANY_FILES);
    }
}
