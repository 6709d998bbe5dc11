package io.canvass.kv.node.service;

/** Lets tests in other packages use up a budget. */
public final class BudgetInternals {
    public static final String BODIES = Budgets.BODIES;
    public static final String RESULTS = Budgets.RESULTS;
    public static final String ACTIVE_REQUESTS = Budgets.ACTIVE_REQUESTS;

    private BudgetInternals() {}

    /** Waits until the request has the whole budget for lists. */
    public static void holdAllForLists(Admitted request) {
        request.holdResponse(Long.MAX_VALUE / 2);
    }

    public static Budgets.Memory bodies(Budgets budgets) {
        return budgets.bodies;
    }
}
