package io.canvass.raft.core;

import java.util.Map;

/**
 * The entries that a leader has sent, and that are not acknowledged yet.
 *
 * @param bytes by the peer's node ID
 * @param limitBytes see {@link Input.Throttle}
 * @param holdsWrites whether only that limit keeps further entries from being committed
 */
public record InFlight(Map<String, Long> bytes, long limitBytes, boolean holdsWrites) {
    public static final long NO_LIMIT = Long.MAX_VALUE;
    public static final InFlight NONE = new InFlight(Map.of(), NO_LIMIT, false);

    public InFlight {
        bytes = Map.copyOf(bytes);
    }
}
