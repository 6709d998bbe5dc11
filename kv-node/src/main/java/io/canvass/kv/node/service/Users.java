package io.canvass.kv.node.service;

import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.Passwords;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.security.Tokens;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.Role;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.AuthCopied;
import io.canvass.proto.kv.v1.AuthEdit;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.PrincipalDelete;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import org.springframework.context.annotation.Lazy;
import org.springframework.stereotype.Component;

/** Reads and changes principals and roles in the steps of etcd's API. Methods block, and may throw a {@link Refusal}. Thread-safe. */
@Lazy
@Component
public final class Users {
    private static final RequiredPermission ADMIN = RequiredPermission.of(Right.ADMIN);

    private final Security security;
    private final ReadBarrier reads;
    private final Writes writes;
    private final PasswordHashes hashes;
    private final LastAdmin lastAdmin;

    Users(Security security, ReadBarrier reads, Writes writes, PasswordHashes hashes, LastAdmin lastAdmin) {
        this.security = security;
        this.reads = reads;
        this.writes = writes;
        this.hashes = hashes;
        this.lastAdmin = lastAdmin;
    }

    /** The latest roles and principals, for an admin. */
    public AuthState read() {
        return read(_ -> false);
    }

    /** @param concerns whether a principal asks only about itself, and so need not be an admin */
    public AuthState read(Predicate<Principal> concerns) {
        reads.awaitFreshness(Consistency.LINEARIZABLE);
        AuthState state = security.auth();
        if (!(security.current().caller() instanceof Caller.Known known && security.principal(state, known).filter(concerns).isPresent())) {
            security.requireCurrent(ADMIN);
        }
        return state;
    }

    /** @param password empty for none; it must {@link Passwords#fits fit} */
    public AuthEdit.Password hash(String user, String password) {
        if (password.isEmpty()) {
            return AuthEdit.Password.getDefaultInstance();
        }
        String salt = Passwords.newSalt();
        Tokens.Minted token = hashes.token(user, password, salt, () -> security.requireCurrent(ADMIN));
        return AuthEdit.Password.newBuilder().setSalt(salt).setTokenHash(ByteString.copyFrom(token.sha256().array())).build();
    }

    public Result edit(AuthEdit.Builder edit) {
        return change(Command.newBuilder().setAuthEdit(edit).build());
    }

    public Result delete(String principal) {
        return change(Command.newBuilder().setPrincipalDelete(PrincipalDelete.newBuilder().setName(principal)).build());
    }

    private Result change(Command command) {
        AuthState before = security.auth();
        Result result = Validity.problem(command)
                .or(() -> security.secrets().problem(command))
                .map(invalid -> Result.newBuilder().setRefused(invalid).build())
                .orElseGet(() -> writes.write(command, Repeat.UNSAFE));
        try {
            // A script's next call must find the change on this node.
            reads.awaitFreshness(Consistency.LINEARIZABLE);
            Optional<String> _ = lastAdmin.warning(before);
        } catch (Refusal _) {
            // The result is known, and must not be reported as a failure.
        }
        return result;
    }

    /** Whether {@link #copy} would work. Nothing that exists is changed or merged, because that could widen a right. */
    public AuthCopied checkCopy(AuthEdit edit) {
        AuthState state = read();
        AuthCopied.Builder answer = AuthCopied.newBuilder().setAuthentication(security.isOn());
        Command command = Command.newBuilder().setAuthEdit(edit).build();
        Migrations.requireKnown(command);
        Optional<Refused> invalid = Validity.problem(command);
        Role role = state.roles().get(edit.getAddRole().getName());
        Principal principal = state.principals().get(edit.getAddUser().getName());
        if (!edit.hasAddRole() && !edit.hasAddUser()) {
            throw Refusal.of(Refusal.Kind.INVALID, "A migration can only add roles and users. Nothing was done.");
        } else if (invalid.isPresent()) {
            answer.setObstacle(invalid.get().getDetail());
        } else if (role != null && !Set.copyOf(role.grants()).equals(Set.copyOf(Role.of(edit.getAddRole()).grants()))) {
            answer.setObstacle("The cluster has a role of this name with other rights.");
        } else if (principal != null) {
            if (principal.credential() instanceof Principal.Credential.User user
                    && Set.copyOf(principal.roles()).equals(Set.copyOf(edit.getAddUser().getRoleList()))) {
                answer.setCanLogIn(user.hasPassword() || user.certificateOnly());
            } else {
                answer.setObstacle("The cluster has a principal of this name with another credential or other roles.");
            }
        }
        return answer.build();
    }

    /** Adds a role or user of a migration. It is safe to repeat. */
    public AuthCopied copy(AuthEdit edit) {
        AuthCopied checked = checkCopy(edit);
        if (!checked.getObstacle().isEmpty()) {
            return checked;
        }
        Refused refused = writes.write(Command.newBuilder().setAuthEdit(edit).build(), Repeat.SAFE).getRefused();
        return refused.getReason() == Refused.Reason.ROLE_EXISTS || refused.getReason() == Refused.Reason.PRINCIPAL_EXISTS
                ? checkCopy(edit)
                : checked.toBuilder().setObstacle(refused.getDetail()).build();
    }
}
