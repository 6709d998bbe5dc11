package io.canvass.kv.http.request;

import io.canvass.kv.replica.ResultMemory;
import jakarta.servlet.http.HttpServletRequest;

/** What a request has reserved for the results of its write, until its response was sent. */
public final class ResultHolds {
    private static final String HELD = ResultHolds.class.getName();

    private ResultHolds() {}

    /** A request makes at most one write whose result it keeps. */
    public static void keep(HttpServletRequest request, ResultMemory.Hold hold) {
        release(request);
        request.setAttribute(HELD, hold);
    }

    /** Called when the response was sent. */
    public static void release(HttpServletRequest request) {
        if (request.getAttribute(HELD) instanceof ResultMemory.Hold hold) {
            hold.close();
        }
    }
}
