package io.canvass.kv.node.service.access;

import java.net.HttpURLConnection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;

import io.canvass.kv.node.security.AuditLog;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Jwt;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.Pending;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.RefusedCommand;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.runtime.Host;
import org.springframework.stereotype.Component;

/** Makes the cluster's roles and principals match a declaration. Methods throw a {@link Refusal}. Thread-safe. */
@Component
public final class DeclaredAccess {
    private static final int MAX_IN_FLIGHT = 64;

    private final Host host;
    private final ReadBarrier reads;
    private final Writes writes;
    private final Security security;
    private final AuditLog audit;

    DeclaredAccess(Host host, ReadBarrier reads, Writes writes, Security security, AuditLog audit) {
        this.host = host;
        this.reads = reads;
        this.writes = writes;
        this.security = security;
        this.audit = audit;
    }

    /** @param declaredBy what the entries are marked with; empty if they are not marked */
    public record Outcome(List<AccessChange> changes, String declaredBy) {}

    private record Plan(List<List<AccessChange>> phases, String declaredBy) {
        Outcome outcome() {
            return new Outcome(phases.stream().flatMap(List::stream).toList(), declaredBy);
        }
    }

    /** Checks the declaration, and returns the changes that {@link #apply} would make now. */
    public Outcome preview(Declaration declared) {
        return plan(declared).outcome();
    }

    /** Checks the whole declaration first. The changes are not atomic, but a second call completes an interrupted one. */
    public Outcome apply(Declaration declared) {
        Plan plan = plan(declared);
        try {
            for (List<AccessChange> phase : plan.phases()) {
                phase.stream().gather(Gatherers.windowFixed(MAX_IN_FLIGHT)).forEach(this::write);
            }
        } catch (Refusal | RefusedCommand e) {
            throw Refusal.unknown("The declaration may be partly applied. Apply it again. One of its changes failed: " + e.getMessage(), Repeat.SAFE);
        }
        return plan.outcome();
    }

    private Plan plan(Declaration declared) {
        reads.awaitFreshness(Consistency.LINEARIZABLE);
        security.requireCurrent(RequiredPermission.of(Right.ADMIN));
        AuthState state = security.auth();
        long nowMillis = host.currentTimeMillis();
        List<Principal> own = security.sources(state, security.current().caller());
        Optional<Jwt> jwt = security.current().caller().jwt();
        Ownership ownership = new Ownership(state, declared, reads.agreedVersion());
        String caller = own.isEmpty()
                ? ""
                : DeclarationCheck.lastingAdmin(state, declared, ownership, own, jwt, nowMillis).name();
        AccessPlan plan = new AccessPlan(state, declared, ownership, caller, nowMillis);
        DeclarationCheck check = new DeclarationCheck(state, declared, plan::deletes, nowMillis);
        check.names(security.secrets());
        check.marks(ownership);
        check.roles();
        check.principals(security);
        return new Plan(plan.phases(), ownership.label());
    }

    /** Has at most one command of each change in flight. */
    private void write(List<AccessChange> changes) {
        List<AccessChange> open = changes.stream().filter(change -> !change.commands().isEmpty()).toList();
        int status = HttpURLConnection.HTTP_GATEWAY_TIMEOUT;
        try {
            List<Iterator<Command>> rest = open.stream().map(change -> change.commands().iterator()).toList();
            while (rest.stream().anyMatch(Iterator::hasNext)) {
                List<Pending<Result>> begun = rest.stream().filter(Iterator::hasNext).map(next -> writes.begin(next.next(), Repeat.SAFE)).toList();
                begun.forEach(write -> RefusedCommand.accepted(write.get()));
                Admitted.current().ifPresent(Admitted::madeProgress);
            }
            status = HttpURLConnection.HTTP_OK;
        } finally {
            audit(open, status);
        }
    }

    /** Audits each change, because the request's own audit entry does not say what was changed. */
    private void audit(List<AccessChange> changes, int status) {
        Call call = security.current();
        for (AccessChange change : changes) {
            String path = call.path() + "?" + change.action().word() + "=" + change.kind().word() + ":" + change.name();
            audit.changed(new Call(call.caller(), call.method(), path, call.remote(), call.id()), status);
        }
    }
}
