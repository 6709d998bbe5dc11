package io.canvass.kv.store;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.Branches;
import io.canvass.kv.store.model.CommandNeeds;
import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.Principal.Credential;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.Role;
import io.canvass.proto.kv.v1.AuthChanged;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.PrincipalPut;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.RolePut;
import io.canvass.proto.kv.v1.TokenRotate;
import io.canvass.raft.core.Bytes;
import org.rocksdb.RocksDBException;

/**
 * Applies changes to roles and principals, and authorises commands. Authorisation happens in log order, so a write is
 * never applied after its right was revoked, even if a lagging node accepted it.
 */
final class Auth {
    private final ApplyBatch batch;
    private AuthState state;

    Auth(ApplyBatch batch, AuthState before) {
        this.batch = batch;
        state = before;
    }

    /** The roles and principals, including this batch's changes. */
    AuthState state() {
        return state;
    }

    /** Why the command's principal may not run it; empty if it may. */
    Optional<Refused> problem(Command command) {
        if (!command.hasAuthority()) {
            // A node that is behind may not know yet that authentication is required.
            return !state.isRequired() || command.getTrusted() || isUpkeep(command)
                    ? Optional.empty()
                    : Optional.of(loginEnded("Authentication is now required."));
        }
        Optional<Principal> author = state.author(command.getAuthority());
        if (author.isEmpty()) {
            String name = command.getAuthority().getPrincipal();
            return Optional.of(loginEnded("The principal '" + name + "' was deleted or replaced."));
        }
        boolean joins = command.getAuthority().getJoinsGrants();
        for (RequiredPermission asked : CommandNeeds.of(command)) {
            RequiredPermission need = command.getAuthority().getFollowsFolders()
                    ? FolderKeys.inPlaceOf(asked, author.get().name()) : asked;
            if (!(joins ? state.grantsTogether(author.get(), need) : state.grants(author.get(), need))) {
                return Optional.of(forbidden(
                        "The principal '" + author.get().name() + "' lacks " + need.describe() + "."));
            }
        }
        boolean shares = command.getAuthority().getSharesLeases();
        if (shares && namedLeases(command).anyMatch(leasesOf(command)::isForbidden)) {
            return Optional.of(forbidden("The principal may not change the keys or locks of another principal's lease."));
        }
        return (shares ? command.hasLeaseRevoke() : command.getLeaseRevoke().getCheckRights()) && !mayRevoke(command, author.get())
                ? Optional.of(forbidden("Revoking the lease would delete keys or locks that the principal may not change."))
                : Optional.empty();
    }

    /** A lease that the principal cannot use is reported as missing, so its attachments do not matter. */
    private boolean mayRevoke(Command command, Principal author) {
        long id = command.getLeaseRevoke().getLease();
        return leasesOf(command).find(id).isEmpty()
                || new AttachmentRights(batch, state, author, command.getAuthority().getFollowsFolders()).coverAll(id);
    }

    private static boolean isUpkeep(Command command) {
        return command.hasCompact() || command.hasLeaseExpire() || command.hasLeaseCheckpoint()
                || command.hasRaiseRevision() || command.hasFirstRevision()
                || (command.hasEmptyStart() && !command.getEmptyStart().getConfirmed());
    }

    private static LongStream namedLeases(Command command) {
        Stream<Put> puts = command.hasTxn()
                ? Branches.everyOperation(command.getTxn()).stream().map(Operation::getPut)
                : Stream.of(command.getPut());
        return command.hasLeaseRevoke()
                ? LongStream.of(command.getLeaseRevoke().getLease())
                : puts.filter(Put::hasLease).mapToLong(Put::getLease).distinct();
    }

    private Leases leasesOf(Command command) {
        Leases leases = new Leases(batch);
        leases.at(0, leaseAuthor(command));
        return leases;
    }

    /** @param command a command that passed {@link #problem} */
    Leases.Author leaseAuthor(Command command) {
        if (!command.hasAuthority()) {
            return Leases.Author.ANYBODY;
        }
        Principal author = state.author(command.getAuthority()).orElseThrow();
        boolean shares = command.getAuthority().getSharesLeases();
        return new Leases.Author(author.leaseOwner(), (id, lease) -> state.grants(author, RequiredPermission.of(Right.ADMIN))
                || (shares ? mayShare(author, id, lease) : author.owns(lease.owner())));
    }

    /**
     * A lease without attachments is private. Another principal could otherwise grant its ID again with a shorter TTL,
     * and so make the owner's next key expire early.
     */
    private boolean mayShare(Principal author, long id, LeaseRecord lease) {
        if (lease.owner().equals(author.leaseOwner())) {
            return true;
        }
        return state.grants(author, RequiredPermission.LEASES)
                && (author.owns(lease.owner()) || (lease.attached() > 0
                        && new AttachmentRights(batch, state, author, false).coverAll(id)));
    }

    private static Refused loginEnded(String detail) {
        return forbidden(detail).toBuilder().setLoginEnded(true).build();
    }

    private static Refused forbidden(String detail) {
        return CommandRefusals.of(Refused.Reason.FORBIDDEN, detail).build();
    }

    Result.Builder put(RolePut put) throws RocksDBException {
        Role before = state.roles().get(put.getName());
        Role role = Role.of(put);
        return put(before != null && role.declaredBy().isEmpty() ? role.withDeclaredBy(before.declaredBy()) : role);
    }

    Result.Builder put(Role role) throws RocksDBException {
        boolean existed = state.roles().containsKey(role.name());
        if (!existed && state.roles().size() >= ApplyLimits.MAX_ROLES) {
            return refused(CommandRefusals.bound(
                    Refused.Reason.TOO_MANY_ROLES, ApplyLimits.MAX_ROLES, state.roles().size(),
                    "There are as many roles as there may be."));
        }
        byte[] row = AuthRows.encode(role);
        batch.putRow(SystemLayout.auth(SystemLayout.ROLE, role.name()), row);
        return changed(state.with(role), HashChain.Event.ROLE_PUT, role.name(), row, existed);
    }

    /** Deletes a role and takes it from its principals, in one auth revision. */
    Result.Builder removeRole(String name) throws RocksDBException {
        Map<String, Principal> principals = new TreeMap<>(state.principals());
        for (Principal before : state.principals().values()) {
            if (before.roles().contains(name)) {
                Principal after = before.withRoles(before.roles().stream().filter(role -> !role.equals(name)).toList());
                principals.put(after.name(), after);
                batch.putRow(SystemLayout.auth(SystemLayout.PRINCIPAL, after.name()), AuthRows.encode(after));
            }
        }
        state = new AuthState(state.revision(), state.roles(), principals, state.isRequired());
        return deleteRole(name);
    }

    /** Turns {@link AuthState#isRequired} on if it is off, and off if it is on. */
    Result.Builder toggleRequired() throws RocksDBException {
        byte[] key = SystemLayout.auth(SystemLayout.AUTH_REQUIRED, "");
        if (state.isRequired()) {
            batch.deleteRow(key);
        } else {
            batch.putRow(key, new byte[0]);
        }
        AuthState after = new AuthState(state.revision() + 1, state.roles(), state.principals(), !state.isRequired());
        return changed(after, HashChain.Event.AUTH_REQUIRED, String.valueOf(after.isRequired()), new byte[0], true);
    }

    Result.Builder deleteRole(String name) throws RocksDBException {
        if (!state.roles().containsKey(name)) {
            return refused(missing(name));
        }
        Optional<String> user = state.principals().values().stream()
                .filter(principal -> principal.roles().contains(name))
                .map(Principal::name)
                // Pick the lowest name, so that every replica reports the same principal.
                .min(String::compareTo);
        if (user.isPresent()) {
            return refused(CommandRefusals.of(
                            Refused.Reason.ROLE_IN_USE,
                            "The principal '" + user.get() + "', perhaps among others, has the role '" + name + "'.")
                    .build());
        }
        batch.deleteRow(SystemLayout.auth(SystemLayout.ROLE, name));
        return changed(state.withoutRole(name), HashChain.Event.ROLE_DELETED, name, new byte[0], true);
    }

    Result.Builder put(PrincipalPut put) throws RocksDBException {
        Optional<Refused> refused = whyNot(put);
        if (refused.isPresent()) {
            return refused(refused.get());
        }
        Optional<Principal> before = state.principal(put.getName());
        long revision = state.revision() + 1;
        Credential credential = Credential.of(put);
        // An identity that keeps its claims admits the same callers, so their writes in flight stay valid.
        Optional<Principal> same = before.filter(known -> put.hasClaims() && known.credential().equals(credential));
        return put(
                new Principal(
                        put.getName(),
                        credential,
                        put.getRoleList(),
                        put.getExpiresMillis(),
                        batch.system().timeMillis,
                        same.map(Principal::since).orElse(revision),
                        leaseName(put, before, revision),
                        put.getDeclaredBy().isEmpty()
                                ? before.map(Principal::declaredBy).orElse("")
                                : put.getDeclaredBy()),
                before.isPresent());
    }

    /**
     * An updated principal keeps its leases. A principal that owns leases by its name has no '@' in that name, so a
     * generated lease owner name cannot clash with it.
     */
    private static Optional<String> leaseName(PrincipalPut put, Optional<Principal> before, long revision) {
        if (!put.getOwnLeases() && !put.hasClaims()) {
            return before.flatMap(Principal::leaseName);
        }
        return Optional.of(before.map(Principal::leaseOwner).orElse(put.getName() + "@" + revision));
    }

    Result.Builder put(Principal principal, boolean existed) throws RocksDBException {
        byte[] row = AuthRows.encode(principal);
        batch.putRow(SystemLayout.auth(SystemLayout.PRINCIPAL, principal.name()), row);
        return changed(state.with(principal), HashChain.Event.PRINCIPAL_PUT, principal.name(), row, existed);
    }

    /** Replaces the secret but keeps the principal's identity, so its leases and waiting requests are unaffected. */
    Result.Builder rotate(TokenRotate rotate) throws RocksDBException {
        Optional<Principal> found = state.principal(rotate.getName());
        if (found.isEmpty() || !(found.get().credential() instanceof Credential.Token token)) {
            return refused(CommandRefusals.of(
                            Refused.Reason.PRINCIPAL_NOT_FOUND, "There is no token '" + rotate.getName() + "'.")
                    .build());
        }
        Principal before = found.get();
        return put(
                new Principal(
                        before.name(),
                        new Credential.Token(
                                Bytes.wrap(rotate.getTokenHash().toByteArray()),
                                previous(token, rotate.getPreviousUntilMillis())),
                        before.roles(),
                        rotate.getExpiresMillis(),
                        before.createdMillis(),
                        before.since(),
                        Optional.of(before.leaseOwner()),
                        before.declaredBy()),
                true);
    }

    /** Secrets from earlier rotations must expire no later than the secret that is being replaced now. */
    private static List<Principal.Previous> previous(Credential.Token token, long untilMillis) {
        return Stream.concat(
                        Stream.of(new Principal.Previous(token.sha256(), untilMillis)),
                        token.previous().stream()
                                .map(one -> new Principal.Previous(one.sha256(), Math.min(one.untilMillis(), untilMillis))))
                .limit(ApplyLimits.MAX_PREVIOUS_SECRETS)
                .toList();
    }

    Optional<Refused> whyNot(PrincipalPut put) {
        Optional<Principal> before = state.principal(put.getName());
        if (before.isPresent() && put.getMustBeNew()) {
            return Optional.of(CommandRefusals.of(
                            Refused.Reason.PRINCIPAL_EXISTS, "There is a principal '" + put.getName() + "' already.")
                    .build());
        }
        if (before.isEmpty() && state.principals().size() >= ApplyLimits.MAX_PRINCIPALS) {
            return Optional.of(CommandRefusals.bound(
                    Refused.Reason.TOO_MANY_PRINCIPALS, ApplyLimits.MAX_PRINCIPALS, state.principals().size(),
                    "There are as many principals as there may be."));
        }
        for (String role : new TreeSet<>(put.getRoleList())) {
            if (!state.roles().containsKey(role)) {
                return Optional.of(missing(role));
            }
        }
        return put.hasCertificate()
                ? state.ofCertificate(put.getCertificate())
                        .filter(other -> !other.name().equals(put.getName()))
                        .map(other -> CommandRefusals.of(
                                        Refused.Reason.CERTIFICATE_TAKEN,
                                        "The principal '" + other.name() + "' is told by that certificate.")
                                .build())
                : Optional.empty();
    }

    static Refused missing(String role) {
        return CommandRefusals.of(Refused.Reason.ROLE_NOT_FOUND, "There is no role '" + role + "'.").build();
    }

    Result.Builder deletePrincipal(String name) throws RocksDBException {
        if (state.principal(name).isEmpty()) {
            return refused(CommandRefusals.of(Refused.Reason.PRINCIPAL_NOT_FOUND, "There is no principal '" + name + "'.")
                    .build());
        }
        batch.deleteRow(SystemLayout.auth(SystemLayout.PRINCIPAL, name));
        return changed(state.withoutPrincipal(name), HashChain.Event.PRINCIPAL_DELETED, name, new byte[0], true);
    }

    private Result.Builder changed(
            AuthState after, HashChain.Event event, String name, byte[] row, boolean existed) {
        state = after;
        batch.system().authRevision = after.revision();
        batch.fold(event, name.getBytes(StandardCharsets.UTF_8), after.revision(), row.length);
        batch.fold(event, row, after.revision(), 0);
        return Result.newBuilder()
                .setAuthChanged(AuthChanged.newBuilder()
                        .setAuthRevision(after.revision())
                        .setExisted(existed));
    }

    static Result.Builder refused(Refused refused) {
        return Result.newBuilder().setRefused(refused);
    }
}
