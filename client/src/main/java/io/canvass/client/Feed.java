package io.canvass.client;

import java.io.IOException;
import java.util.Optional;

/** The position of a {@link Watch}, and the meaning of its events. Except for {@link #revision}, only the watch's thread uses it. */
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
    void accepted(Optional<String> cluster) throws IOException;

    /** @throws IOException if the stream should be resumed */
    void take(String kind, JsonObject event) throws IOException;

    /** Whether the listener has received all that it is promised before the watch's start returns. */
    boolean hasBegun();

    /**
     * Prepares the next request after a node's final refusal.
     *
     * @throws CanvassException if the watch cannot go on
     */
    void recover(CanvassException refusal);

    long revision();
}
