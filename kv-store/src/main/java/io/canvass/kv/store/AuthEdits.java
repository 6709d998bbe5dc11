package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.AuthValidity;
import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.Principal.Credential;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.Role;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.AuthChanged;
import io.canvass.proto.kv.v1.AuthEdit;
import io.canvass.proto.kv.v1.PrincipalPut;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.RolePut;
import io.canvass.raft.core.Bytes;
import org.rocksdb.RocksDBException;

/** Applies one change of etcd's API to a role or principal. It is applied in log order, so concurrent changes all take effect. */
final class AuthEdits {
    private final Auth auth;
    private final AuthState state;
    private final long timeMillis;

    AuthEdits(Auth auth, ApplyBatch batch) {
        this.auth = auth;
        state = auth.state();
        timeMillis = batch.system().timeMillis;
    }

    Result.Builder apply(AuthEdit edit) throws RocksDBException {
        return switch (edit.getKindCase()) {
            case ADD_ROLE -> state.roles().containsKey(edit.getAddRole().getName())
                    ? refused(Refused.Reason.ROLE_EXISTS, "The role exists already.")
                    : auth.put(edit.getAddRole());
            case REMOVE_ROLE -> state.roles().containsKey(edit.getRemoveRole()) ? auth.removeRole(edit.getRemoveRole()) : noRole();
            case PERMIT -> permit(edit.getPermit());
            case ADD_USER -> add(edit.getAddUser());
            case SET_PASSWORD -> setPassword(edit.getSetPassword());
            case GRANT_ROLE -> grant(edit.getGrantRole());
            case REVOKE_ROLE -> revoke(edit.getRevokeRole());
            case REQUIRE -> edit.getRequire() == state.isRequired() ? unchanged() : toggleRequired();
            case DECLARE -> declare(edit.getDeclare());
            case KIND_NOT_SET -> throw new AssertionError("A change without a kind passed validation");
        };
    }

    private Result.Builder declare(AuthEdit.Declare declare) throws RocksDBException {
        if (declare.hasRole()) {
            Role role = state.roles().get(declare.getRole());
            return role == null ? noRole() : auth.put(role.withDeclaredBy(declare.getDeclaredBy()));
        }
        Principal principal = state.principals().get(declare.getPrincipal());
        return principal == null ? noUser() : auth.put(principal.withDeclaredBy(declare.getDeclaredBy()), true);
    }

    private Result.Builder permit(AuthEdit.Permit permit) throws RocksDBException {
        Role role = state.roles().get(permit.getRole());
        if (role == null) {
            return noRole();
        }
        Role.Grant read = new Role.Grant(Right.READ, Validity.span(permit.getRange()));
        Role.Grant write = new Role.Grant(Right.WRITE, read.span());
        List<Role.Grant> grants = new ArrayList<>(role.grants());
        if (!grants.removeAll(List.of(read, write)) && !permit.getRead() && !permit.getWrite()) {
            return refused(Refused.Reason.PERMISSION_NOT_GRANTED, "The role has no right to this range.");
        }
        if (permit.getRead()) {
            grants.add(read);
        }
        if (permit.getWrite()) {
            grants.add(write);
        }
        RolePut put = new Role(role.name(), grants).wire();
        Optional<Refused> invalid = grants.isEmpty() ? Optional.empty() : AuthValidity.ofRole(put);
        return invalid.isPresent() ? Auth.refused(invalid.get()) : auth.put(put);
    }

    private Result.Builder add(AuthEdit.User user) throws RocksDBException {
        Optional<Refused> refused = auth.whyNot(PrincipalPut.newBuilder().setName(user.getName()).setMustBeNew(true).build())
                .or(() -> user.getRoleList().stream().filter(role -> state.grantable(role).isEmpty()).findFirst().map(Auth::missing));
        if (refused.isPresent()) {
            return Auth.refused(refused.get());
        }
        Credential credential = user.getCertificateOnly() ? new Credential.User("", Bytes.EMPTY, true) : credential(user.getPassword());
        long since = state.revision() + 1;
        Optional<String> leaseName = Optional.of(user.getName() + "@" + since);
        Principal added = new Principal(
                user.getName(), credential, user.getRoleList(), 0, timeMillis, since, leaseName, user.getDeclaredBy());
        return auth.put(added, false);
    }

    private static Credential credential(AuthEdit.Password password) {
        return new Credential.User(password.getSalt(), Bytes.wrap(password.getTokenHash().toByteArray()), false);
    }

    /** Replaces the principal, so that no write of an earlier login is applied afterwards. It keeps its leases. */
    private Result.Builder setPassword(AuthEdit.SetPassword change) throws RocksDBException {
        Principal before = state.principals().get(change.getUser());
        if (before == null) {
            return noUser();
        }
        if (!(before.credential() instanceof Credential.User user)) {
            return refused(Refused.Reason.INVALID, "This principal is a token or certificate, and has no password. Use /v1/auth.");
        }
        Principal after = new Principal(
                before.name(), credential(change.getPassword()), before.roles(), 0, before.createdMillis(), state.revision() + 1,
                before.leaseName(), before.declaredBy());
        return user.certificateOnly() ? unchanged() : auth.put(after, true);
    }

    private Result.Builder grant(AuthEdit.Membership change) throws RocksDBException {
        Principal before = state.principals().get(change.getPrincipal());
        if (before == null) {
            return noUser();
        }
        if (state.grantable(change.getRole()).isEmpty()) {
            return noRole();
        }
        if (before.roles().contains(change.getRole())) {
            return unchanged();
        }
        List<String> roles = Stream.concat(before.roles().stream(), Stream.of(change.getRole())).sorted().toList();
        Optional<Refused> invalid = AuthValidity.ofRoles(roles);
        return invalid.isPresent() ? Auth.refused(invalid.get()) : auth.put(before.withRoles(roles), true);
    }

    private Result.Builder revoke(AuthEdit.Membership change) throws RocksDBException {
        Principal before = state.principals().get(change.getPrincipal());
        if (before == null) {
            return noUser();
        }
        List<String> roles = new ArrayList<>(before.roles());
        return roles.remove(change.getRole())
                ? auth.put(before.withRoles(roles), true)
                : refused(Refused.Reason.ROLE_NOT_GRANTED, "The principal does not have this role.");
    }

    private Result.Builder toggleRequired() throws RocksDBException {
        if (!state.isRequired()) {
            Principal root = state.principals().get(Role.ROOT.name());
            if (root == null) {
                return refused(Refused.Reason.NO_ROOT_USER, "There is no user 'root'.");
            }
            if (!root.roles().contains(Role.ROOT.name()) || !state.grants(root, RequiredPermission.of(Right.ADMIN))) {
                return refused(Refused.Reason.NO_ROOT_ROLE, "The user 'root' is not an admin with the role 'root'.");
            }
        }
        return auth.toggleRequired();
    }

    private Result.Builder unchanged() {
        return Result.newBuilder().setAuthChanged(AuthChanged.newBuilder().setAuthRevision(state.revision()).setExisted(true));
    }

    private static Result.Builder noRole() {
        return refused(Refused.Reason.ROLE_NOT_FOUND, "There is no such role.");
    }

    private static Result.Builder noUser() {
        return refused(Refused.Reason.PRINCIPAL_NOT_FOUND, "There is no such principal.");
    }

    private static Result.Builder refused(Refused.Reason reason, String detail) {
        return Auth.refused(CommandRefusals.of(reason, detail).build());
    }
}
