package io.canvass.kv.node.service;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.security.SharedBudget;
import io.canvass.kv.node.security.SharedBudget.Holder;
import io.canvass.kv.node.watch.WatchHub;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/** Reports which principals hold this node's shared budgets, and the cluster's leases. Thread-safe. */
@Component
public final class LargestHolders {
    private static final Comparator<Holder> LARGEST_FIRST =
            Comparator.comparingInt(Holder::count).reversed().thenComparing(Holder::name);

    private final Map<String, SharedBudget> budgets = new ConcurrentSkipListMap<>();
    private final LeaseBudget leases;
    private final Security security;
    private final ObjectProvider<MeterRegistry> registry;

    /** One budget. Its holders come largest first. */
    public record Use(String budget, int used, int limit, List<Holder> holders) {}

    LargestHolders(
            WatchHub hub, Waits waits, RangeScans scans, LeaseBudget leases, Security security,
            ObjectProvider<MeterRegistry> registry) {
        this.leases = leases;
        this.security = security;
        this.registry = registry;
        add("watches", hub.places());
        add("waiters", waits.waiters);
        add("range_streams", scans.places);
    }

    /** Adds a budget to the report and to the metrics. */
    public void add(String name, SharedBudget budget) {
        budgets.put(name, budget);
        registry.ifAvailable(meters -> Gauge.builder("kv.capacity.held", () -> (double) budget.used() / budget.limit())
                .baseUnit("ratio")
                .tag("budget", name)
                .description("The share of a limit that callers hold. Above 1, they use its reserve")
                .register(meters));
    }

    /** A caller without the right to monitor sees the totals, and only itself among the holders. */
    public List<Use> report(int limit) {
        Caller caller = security.current().caller();
        boolean all = security.may(caller, RequiredPermission.of(Right.MONITOR));
        List<Use> uses = new ArrayList<>();
        uses.add(new Use("leases", leases.count(), leases.maxLeases(),
                largest(leases.holders(), all, leaseOwner(caller), limit)));
        budgets.forEach((name, budget) -> uses.add(
                new Use(name, budget.used(), budget.limit(), largest(budget.holders(), all, caller.id(), limit))));
        return uses;
    }

    private String leaseOwner(Caller caller) {
        return caller instanceof Caller.Known known
                ? security.principal(security.auth(), known).map(Principal::leaseOwner).orElseGet(known::id)
                : "";
    }

    private static List<Holder> largest(List<Holder> holders, boolean all, String ownId, int limit) {
        return holders.stream().filter(one -> all || one.id().equals(ownId))
                .sorted(LARGEST_FIRST).limit(limit).toList();
    }
}
