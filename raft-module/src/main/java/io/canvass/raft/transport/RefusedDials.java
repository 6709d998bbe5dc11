package io.canvass.raft.transport;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Decides whether failed connection attempts show that a peer's process is gone. That takes a broken stream, and then a
 * refused connection at every address of the peer, with no other outcome in between. It has no I/O or clock, so the
 * simulator uses it too. Not thread-safe.
 *
 * @param <A> the address type
 */
public final class RefusedDials<A> {
    /** When the latest refused attempt at each address began. */
    private final Map<A, Long> refused = new HashMap<>();

    private boolean broken;

    /** An established stream broke. */
    public void broke() {
        broken = true;
        refused.clear();
    }

    /** An attempt failed in a way that proves nothing, such as a reset, a timeout or a failed name lookup. */
    public void failed() {
        refused.clear();
    }

    /**
     * An attempt was refused.
     *
     * @param addresses all addresses that the peer's name had for this attempt
     * @param begunNanos when the attempt began
     * @return when the oldest of the refused attempts began, if there is one for every address
     */
    public OptionalLong refused(A address, Collection<A> addresses, long begunNanos) {
        refused.put(address, begunNanos);
        refused.keySet().retainAll(addresses);
        return broken && refused.keySet().containsAll(addresses)
                ? OptionalLong.of(Collections.min(refused.values()))
                : OptionalLong.empty();
    }
}
