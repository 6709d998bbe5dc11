package io.canvass.kv.node.service;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.canvass.kv.node.security.AuditLog;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.store.model.RequiredPermission;

/** Decides whether a request may begin, and audits it afterwards. Thread-safe. */
public final class Admission {
    private final Security security;
    private final AuditLog audit;
    private final RateLimits rates;
    private final Budgets budgets;
    private final ReadBarrier reads;
    private final Outages outages;

    /** What a request does, as far as admission and the audit log are concerned. */
    public enum Effect {
        READ,
        /** Changes keys, leases or locks. */
        WRITE,
        /** Changes rights or the cluster. */
        ADMINISTER
    }

    public Admission(
            Security security, AuditLog audit, RateLimits rates, Budgets budgets, ReadBarrier reads, Outages outages) {
        this.security = security;
        this.audit = audit;
        this.rates = rates;
        this.budgets = budgets;
        this.reads = reads;
        this.outages = outages;
    }

    /**
     * Refuses a request after an empty start, and counts it towards its address's rate limit. Call it first, and only
     * for requests that use the store, so that operators can always reach a node.
     */
    public void admitClient(String address) {
        Optional<String> why = outages.whyClientsAreRefused();
        if (why.isPresent()) {
            throw Refusal.of(Refusal.Kind.OUT_OF_SERVICE, why.get() + ". Nothing was done.");
        }
        rates.admit(address);
    }

    /**
     * Requires an authenticated caller with these rights.
     *
     * @param needs evaluated only for an authenticated caller, so that others learn nothing from validation errors
     */
    public void authorize(Call call, Supplier<List<RequiredPermission>> needs) {
        security.requireKnown(call);
        if (security.isOn()) {
            for (RequiredPermission need : needs.get()) {
                security.require(call, need);
            }
        }
    }

    /**
     * Like {@link #authorize}, for a change that the state machine does not authorize. It catches up with the leader and
     * checks again, so that a revoked token cannot change the cluster through a stale node.
     */
    public void authorizeWithLeader(Call call, Supplier<List<RequiredPermission>> needs) {
        authorize(call, needs);
        if (call.caller() instanceof Caller.Known) {
            reads.awaitFreshness(Consistency.LINEARIZABLE);
            authorize(call, needs);
        }
    }

    /** Begins an authorized request. Close the result after the response. */
    public Admitted admit(Call call, Client client) {
        return new Admitted(call, client, budgets);
    }

    /** Whether {@link #audit} writes to the log, which can block. */
    public boolean isAudited(Effect effect) {
        return effect == Effect.ADMINISTER || (effect == Effect.WRITE && audit.tellsWrites());
    }

    /**
     * Audits a request after its response. Skip it for a denied request, because the denial is audited.
     *
     * @param status the result as the audit log shows it
     */
    public void audit(Call call, Effect effect, int status) {
        if (isAudited(effect)) {
            audit.changed(call, status);
        }
    }
}
