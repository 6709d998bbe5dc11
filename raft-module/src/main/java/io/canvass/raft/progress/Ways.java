package io.canvass.raft.progress;

import java.util.Optional;

/** What a transport offers for {@link Detours}. Members are named by their node IDs. No method may block. */
public interface Ways {
    /** Whether this replica is connected to the member, and the member has offered to pass connections on. */
    boolean isRelay(String member);

    /** Moves all outgoing connections to the peer: through this member, or without one to the direct way. */
    void route(String peer, Optional<String> relay);

    /** Tries the direct way beside the peer's connections, and returns whether it has answered since the last call. */
    boolean tryDirect(String peer);
}
