package io.canvass.client;

import java.util.Map;
import java.util.function.Consumer;

/**
 * Measures or traces the calls of a client. One call includes all its attempts.
 *
 * @see MicrometerObserver
 */
public interface CallObserver {
    /** Observes nothing. */
    CallObserver NONE = (method, resource, headers) -> result -> {};

    /**
     * Called on the caller's thread before the first attempt.
     *
     * @param resource the part of the API, such as {@code kv} or {@code locks}; never a key
     * @param headers the request headers, which the observer may add to
     * @return a callback that receives {@code ok} or the {@link CanvassException#type} when the call ends
     */
    Consumer<String> started(String method, String resource, Map<String, String> headers);
}
