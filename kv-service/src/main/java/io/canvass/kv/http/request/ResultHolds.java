package io.canvass.kv.http.request;

import io.canvass.kv.replica.ResultMemory;
import jakarta.servlet.http.HttpServletRequest;

/** Keeps the memory reserved for a write's result until the response has been sent. */
public final class ResultHolds {
    private static final String HELD = ResultHolds.class.getName();

    private ResultHolds() {}

    /** A request holds at most one reservation. This call releases any earlier one. */
    public static void keep(HttpServletRequest request, ResultMemory.Hold hold) {
        release(request);
        request.setAttribute(HELD, hold);
    }

    /** Call this after sending the response. */
    public static void release(HttpServletRequest request) {
        if (request.getAttribute(HELD) instanceof ResultMemory.Hold hold) {
            hold.close();
        }
    }
}
