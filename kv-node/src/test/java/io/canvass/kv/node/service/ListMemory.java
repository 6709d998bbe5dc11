package io.canvass.kv.node.service;

/** Lets tests in other packages use the budget for lists. */
public final class ListMemory {
    private ListMemory() {}

    /** Waits until the request has all of it. */
    public static void holdAll(Admitted request) {
        request.holdResponse(Long.MAX_VALUE / 2);
    }
}
