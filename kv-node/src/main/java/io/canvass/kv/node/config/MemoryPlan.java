package io.canvass.kv.node.config;

import java.lang.management.ManagementFactory;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.sun.management.OperatingSystemMXBean;
import org.springframework.util.unit.DataSize;

/**
 * The state store's native memory. The heap, {@link #RESERVED_BYTES}, the cache and two sets of write buffers must
 * fit into {@code kv.memory.total}. The second set fills while the first is flushed.
 *
 * @param cacheBytes the block cache
 * @param writeBufferBytes the buffers for unflushed changes
 */
public record MemoryPlan(long cacheBytes, long writeBufferBytes) {
    static final String PROPERTY = "kv.memory.total";
    private static final long MIB = 1 << 20;

    /**
     * Memory reserved for the Raft log's RocksDB and the JVM's native memory: classes, compiled code, stacks and network
     * buffers.
     */
    static final long RESERVED_BYTES = 384 * MIB;

    private static final MemoryPlan DEFAULT = new MemoryPlan(32 * MIB, 16 * MIB);
    /** The minimum for cache and buffers together. */
    private static final long LEAST_BYTES = 64 * MIB;

    private static final long LEAST_WRITE_BUFFER_BYTES = 16 * MIB;
    /** Larger write buffers would flush less often, but would slow down shutdown and snapshots. */
    private static final long MOST_WRITE_BUFFER_BYTES = 128 * MIB;

    private static final int WRITE_BUFFER_SHARE = 8;
    private static final Pattern PERCENTAGE = Pattern.compile("(100|[1-9][0-9]?)%");

    /**
     * Divides the memory of the container or machine.
     *
     * @throws InvalidSettingException if there is too little
     */
    public static MemoryPlan of(KvProperties.Memory settings) {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        return of(settings.total(), system.getTotalMemorySize(), Runtime.getRuntime().maxMemory());
    }

    /** @param seenBytes the memory of the container or machine, to which a percentage refers */
    static MemoryPlan of(String total, long seenBytes, long heapBytes) {
        if (total.isEmpty()) {
            return DEFAULT;
        }
        long totalBytes = bytes(total, seenBytes);
        long left = totalBytes - heapBytes - RESERVED_BYTES;
        if (left < LEAST_BYTES) {
            throw new InvalidSettingException(
                    PROPERTY,
                    total,
                    "that is only " + mebibytes(totalBytes) + " MiB. The heap may use " + mebibytes(heapBytes)
                            + " MiB, and the JVM and the log need " + mebibytes(RESERVED_BYTES)
                            + " MiB. That leaves less than the " + mebibytes(LEAST_BYTES) + " MiB that the state store needs",
                    "give the node more memory, or reduce its heap (-XX:MaxRAMPercentage or -Xmx in JAVA_TOOL_OPTIONS)");
        }
        long buffers = Math.clamp(left / WRITE_BUFFER_SHARE, LEAST_WRITE_BUFFER_BYTES, MOST_WRITE_BUFFER_BYTES);
        return new MemoryPlan(left - 2 * buffers, buffers);
    }

    private static long bytes(String total, long seenBytes) {
        Matcher percentage = PERCENTAGE.matcher(total);
        if (percentage.matches()) {
            return Math.multiplyExact(seenBytes, Long.parseLong(percentage.group(1))) / 100;
        }
        try {
            return DataSize.parse(total).toBytes();
        } catch (IllegalArgumentException e) {
            InvalidSettingException refused = new InvalidSettingException(
                    PROPERTY, total, "that is neither a size nor a percentage", "write for example 2GB, or 100%");
            refused.initCause(e);
            throw refused;
        }
    }

    private static long mebibytes(long bytes) {
        return bytes / MIB;
    }
}
