package io.canvass.kv.etcd.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.springframework.stereotype.Component;

/** Answers the methods of etcd 3.6 that Canvass leaves out, and says what to use instead. Thread-safe. */
@Component
public final class Unimplemented {
    private static final String PACKAGE = "etcdserverpb.";
    private static final Map<String, Status> REFUSALS = refusals();

    private static Map<String, Status> refusals() {
        Map<String, Status> all = new HashMap<>();
        add(all, "Cluster", "Use 'kvctl member add'.", "MemberAdd");
        add(all, "Cluster", "Use 'kvctl member remove'.", "MemberRemove");
        add(all, "Cluster", "Use 'kvctl member update'.", "MemberUpdate");
        add(all, "Cluster", "Use 'kvctl member promote'.", "MemberPromote");
        add(all, "Maintenance", "The nodes compare their data by themselves. 'kvctl alarms' shows a difference.", "Hash", "HashKV");
        add(all, "Maintenance", "To keep a rollback possible, set kv.raft.protocol-version before an upgrade.", "Downgrade");
        return Map.copyOf(all);
    }

    private static void add(Map<String, Status> all, String service, String advice, String... methods) {
        for (String method : methods) {
            all.put(MethodDescriptor.generateFullMethodName(PACKAGE + service, method), refusal(method, advice));
        }
    }

    static Status refusal(String what, String advice) {
        return Status.UNIMPLEMENTED.withDescription("canvass: " + what + " is not implemented. " + advice);
    }

    /** The full names of the methods, such as {@code etcdserverpb.Cluster/MemberAdd}. */
    public Set<String> methods() {
        return REFUSALS.keySet();
    }

    /** The answer to a method; empty unless it is one of {@link #methods}. */
    public Optional<Status> statusOf(String method) {
        return Optional.ofNullable(REFUSALS.get(method));
    }
}
