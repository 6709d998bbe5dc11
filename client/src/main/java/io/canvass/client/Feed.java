package io.canvass.client;

import java.util.Optional;

/** The position of a {@link Watch}, and the meaning of its events. The monitor of the client's groups guards it. */
interface Feed {
    long UNKNOWN = -1;

    /** The request that begins or resumes the stream. */
    Request request();

    /**
     * A node has accepted the request.
     *
     * @param cluster empty if the response does not name it
     * @throws CanvassException if the position is not valid in that cluster
     */
    void accepted(Optional<String> cluster);

    /** Takes an event, and leaves anything that may block to {@link Watch#deliver}. */
    void take(String kind, JsonObject event, Watch watch);

    /** Whether a new stream would have to repeat events. */
    boolean isLoading();

    /**
     * Whether the listener's initial events have all arrived, so that the call that starts the watch may return.
     * Thread-safe.
     */
    boolean hasBegun();

    /**
     * Prepares the next request after a node's final refusal.
     *
     * @throws CanvassException if the watch cannot go on
     */
    void recover(CanvassException refusal);

    long revision();

    /**
     * Whether the client can do without this watch. A full node's refusal of such a watch is final, and closing the
     * watch replaces the stream at once, to free the node's resources.
     */
    default boolean isOptional() {
        return false;
    }
}
