package io.canvass.kv.tools.migrate;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.support.etcd.Permissions;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.Role;
import io.canvass.proto.etcd.AuthGrpc;
import io.canvass.proto.etcd.AuthRoleGetRequest;
import io.canvass.proto.etcd.AuthRoleListRequest;
import io.canvass.proto.etcd.AuthUserGetRequest;
import io.canvass.proto.etcd.AuthUserListRequest;
import io.canvass.proto.kv.v1.AuthCopied;
import io.canvass.proto.kv.v1.AuthEdit;
import io.canvass.proto.kv.v1.RolePut;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Copies etcd's roles and users. What cannot be kept exactly is left out and named. etcd does not reveal passwords. */
final class EtcdUsers {
    private final List<RolePut> roles = new ArrayList<>();
    private final Map<String, List<String>> users = new TreeMap<>();
    private final boolean readable;

    /**
     * @param obstacles a sentence for each thing that is left out
     * @param notes what is copied, and what the operator must do afterwards
     */
    record Report(List<String> obstacles, List<String> notes) {}

    /** Reads all roles and users. */
    EtcdUsers(EtcdConnection etcd) {
        readable = etcd.call(channel -> {
            try {
                read(() -> AuthGrpc.newBlockingStub(channel).withDeadline(etcd.deadline()));
                return true;
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
                    throw e;
                }
                return false;
            }
        });
    }

    private void read(Supplier<AuthGrpc.AuthBlockingStub> auth) {
        roles.clear();
        users.clear();
        for (String name : auth.get().roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
            roles.add(Permissions.role(name, auth.get().roleGet(AuthRoleGetRequest.newBuilder().setRole(name).build()).getPermList()));
        }
        for (String name : auth.get().userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
            users.put(name, auth.get().userGet(AuthUserGetRequest.newBuilder().setName(name).build()).getRolesList());
        }
        String root = Role.ROOT.name();
        if (!roles.contains(Role.ROOT.wire()) && users.values().stream().anyMatch(granted -> granted.contains(root))) {
            // etcd grants this role even if it was never added. The cluster may have another role of that name.
            roles.add(Role.ROOT.wire());
        }
    }

    /** Says what {@link #copyTo} would do. */
    Report check(MigrationTarget target) {
        Report report = send(target, "check-users");
        if (roles.size() > ApplyLimits.MAX_ROLES || users.size() > ApplyLimits.MAX_PRINCIPALS) {
            report.obstacles().add("etcd has " + roles.size() + " roles and " + users.size() + " users, but the cluster allows "
                    + ApplyLimits.MAX_ROLES + " and " + ApplyLimits.MAX_PRINCIPALS + ".");
        }
        return report;
    }

    /** Safe to repeat. */
    Report copyTo(MigrationTarget target) {
        return send(target, "users");
    }

    private Report send(MigrationTarget target, String step) {
        Report report = new Report(new ArrayList<>(), new ArrayList<>());
        if (!readable) {
            report.obstacles().add("Roles and users are left out, because only etcd's role 'root' may read them. Use such an --etcd-user.");
            return report;
        }
        Set<String> copied = new HashSet<>();
        for (RolePut role : roles) {
            String obstacle = target.send(step, AuthEdit.newBuilder().setAddRole(role).build()).getObstacle();
            if (obstacle.isEmpty()) {
                copied.add(role.getName());
            } else {
                report.obstacles().add("The role " + quoted(role.getName()) + " is left out, and no user gains it."
                        + " If the cluster has a role of that name, it keeps its rights and its users. " + obstacle);
            }
        }
        sendUsers(edit -> target.send(step, edit), copied, report);
        return report;
    }

    private void sendUsers(Function<AuthEdit, AuthCopied> target, Set<String> copiedRoles, Report report) {
        List<String> withoutPassword = new ArrayList<>();
        boolean open = false;
        for (Map.Entry<String, List<String>> user : users.entrySet()) {
            List<String> kept = user.getValue().stream().filter(copiedRoles::contains).toList();
            AuthCopied answer =
                    target.apply(AuthEdit.newBuilder().setAddUser(AuthEdit.User.newBuilder().setName(user.getKey()).addAllRole(kept)).build());
            if (!answer.getObstacle().isEmpty()) {
                report.obstacles().add("The user " + quoted(user.getKey()) + " is left out. " + answer.getObstacle());
                continue;
            }
            open |= !answer.getAuthentication();
            if (!answer.getCanLogIn()) {
                withoutPassword.add(quoted(user.getKey()));
            }
        }
        if (!withoutPassword.isEmpty()) {
            report.notes().add("Users are copied without their passwords. Run 'etcdctl user passwd' for each of these, unless it"
                    + " uses a certificate: " + String.join(", ", withoutPassword) + ".");
        }
        if (open) {
            report.notes().add("The cluster does not require authentication. Set kv.security.authentication, or run 'etcdctl auth enable'.");
        }
    }

    private static String quoted(String name) {
        return MigrationText.of(ByteString.copyFromUtf8(name));
    }
}
