package io.canvass.raft.system;

import java.lang.management.ManagementFactory;

import com.sun.management.UnixOperatingSystemMXBean;

/**
 * A limit on file descriptors, and the shares of it that a replica uses. The application may use the rest.
 *
 * @param limit the number of descriptors that the process may have open
 */
public record OpenFiles(long limit) {
    /** For a system without a limit. */
    private static final long MANY = 1 << 20;

    private static final int LEAST_SHARE = 32;

    public static OpenFiles ofThisProcess() {
        long limit = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : MANY;
        return new OpenFiles(limit > 0 ? limit : MANY);
    }

    /** The files that the log keeps open. */
    public int log() {
        return share(16, 512);
    }

    /** The connections that the peer port accepts. */
    public int peerConnections() {
        return share(16, 512);
    }

    /** The files that a state machine on disk should keep open at most. */
    public int state() {
        return share(8, 2048);
    }

    /** The limit divided by {@code divisor}, but at least 32 and at most {@code most}. */
    public int share(int divisor, int most) {
        return Math.clamp(limit / divisor, LEAST_SHARE, most);
    }
}
