package io.canvass.kv.node.service.access;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.node.service.access.AccessChange.Action;
import io.canvass.kv.node.service.access.Declaration.Holder;
import io.canvass.kv.node.service.access.Declaration.Kind;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.Principal.Credential;
import io.canvass.kv.store.model.Role;
import io.canvass.proto.kv.v1.AuthEdit;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.PrincipalDelete;
import io.canvass.proto.kv.v1.RoleDelete;

/** The changes that lead from a state to a declaration that has passed {@link DeclarationCheck}. */
final class AccessPlan {
    private final AuthState state;
    private final Declaration declared;
    private final Ownership ownership;
    private final String caller;
    private final long nowMillis;
    private final Set<String> principalNames;
    private final Set<String> changedRoles;
    private final Set<String> usedRoles = new HashSet<>();

    /** @param caller the principal that applies the declaration; empty if there is none */
    AccessPlan(AuthState state, Declaration declared, Ownership ownership, String caller, long nowMillis) {
        this.ownership = ownership;
        this.state = state;
        this.declared = declared;
        this.caller = caller;
        this.nowMillis = nowMillis;
        principalNames = declared.principals().stream().map(Holder::name).collect(Collectors.toSet());
        changedRoles = declared.roles().stream()
                .filter(role -> !Set.copyOf(presentGrants(role)).equals(Set.copyOf(role.grants())))
                .map(Role::name)
                .collect(Collectors.toSet());
        declared.principals().forEach(holder -> usedRoles.addAll(holder.roles()));
        state.principals().values().stream()
                .filter(principal -> !principalNames.contains(principal.name()) && !deletes(principal))
                .forEach(principal -> usedRoles.addAll(principal.roles()));
    }

    boolean deletes(Principal principal) {
        return isSurplus(principal) && !principal.name().equals(caller);
    }

    /** Users cannot be declared, so they are never pruned. */
    private boolean isSurplus(Principal principal) {
        return !principalNames.contains(principal.name()) && Kind.of(principal) != Kind.USER
                && isUnwanted(Kind.of(principal), principal.name());
    }

    /** Whether an entry that is not declared should be deleted. */
    private boolean isUnwanted(Kind kind, String name) {
        return declared.prune() || ownership.isAbandoned(new Ownership.Entry(kind, name));
    }

    /**
     * The changes of one phase do not depend on each other. Deleted principals go first, so that others can take over
     * their credentials. Old credentials end before any right changes, and new ones begin afterwards. The caller's own
     * credential goes last, because replacing it may end the request's rights. The caller stays an admin throughout.
     */
    List<List<AccessChange>> phases() {
        Map<Boolean, List<AccessChange>> credentials = declared.principals().stream()
                .flatMap(holder -> credential(holder).stream())
                .collect(Collectors.partitioningBy(change -> change.name().equals(caller)));
        Set<String> late = lateRoles();
        List<Holder> edited = declared.principals().stream().filter(holder -> !losesAllRoles(holder)).toList();
        return List.of(
                state.principals().values().stream().filter(this::isSurplus).map(this::pruned).toList(),
                marks(),
                declared.principals().stream().flatMap(holder -> retirement(holder).stream()).toList(),
                declared.roles().stream().filter(role -> !late.contains(role.name())).flatMap(role -> role(role).stream()).toList(),
                edited.stream().flatMap(holder -> memberships(holder, presentRoles(holder), interimRoles(holder, late)).stream()).toList(),
                declared.roles().stream().filter(role -> late.contains(role.name())).flatMap(role -> role(role).stream()).toList(),
                edited.stream().flatMap(holder -> memberships(holder, interimRoles(holder, late), holder.roles()).stream()).toList(),
                credentials.getOrDefault(false, List.of()),
                prunedRoles(),
                credentials.getOrDefault(true, List.of()));
    }

    /** Updates the {@link Ownership} marks of existing entries. A new entry gets its mark when it is created. */
    private List<AccessChange> marks() {
        return ownership.newMarks().entrySet().stream()
                .filter(mark -> ownership.isListed(mark.getKey()) || outlastsDeletions(mark.getKey()))
                .map(mark -> mark(mark.getKey(), mark.getValue()))
                .sorted(Comparator.comparing(AccessChange::kind).thenComparing(AccessChange::name))
                .toList();
    }

    private boolean outlastsDeletions(Ownership.Entry entry) {
        return entry.kind() == Kind.ROLE
                ? !isUnwanted(Kind.ROLE, entry.name()) || usedRoles.contains(entry.name())
                : state.principal(entry.name()).filter(this::deletes).isEmpty();
    }

    private AccessChange mark(Ownership.Entry entry, String mark) {
        AuthEdit.Declare.Builder declare = entry.kind() == Kind.ROLE
                ? AuthEdit.Declare.newBuilder().setRole(entry.name())
                : AuthEdit.Declare.newBuilder().setPrincipal(entry.name());
        return change(ownership.isListed(entry) ? Action.ADOPT : Action.KEEP, entry.kind(), entry.name(),
                List.of("declared by " + String.join(" and ", Ownership.files(mark))),
                Command.newBuilder().setAuthEdit(AuthEdit.newBuilder().setDeclare(declare.setDeclaredBy(mark))));
    }

    /**
     * The roles that gain a right and lose a member. They change after that member has left, and before others join.
     */
    private Set<String> lateRoles() {
        Set<String> left = declared.principals().stream().flatMap(holder -> without(presentRoles(holder), holder.roles())).collect(Collectors.toSet());
        return declared.roles().stream()
                .filter(role -> left.contains(role.name()) && !presentGrants(role).containsAll(role.grants()))
                .map(Role::name)
                .collect(Collectors.toSet());
    }

    private List<Role.Grant> presentGrants(Role role) {
        Role before = state.roles().get(role.name());
        return before == null ? List.of() : before.grants();
    }

    /** A new principal is created with its declared roles. */
    private List<String> presentRoles(Holder holder) {
        return state.principal(holder.name()).map(Principal::roles).orElse(holder.roles());
    }

    /** A principal that must wait for a late role keeps its other roles until then, so that its watches go on. */
    private List<String> interimRoles(Holder holder, Set<String> late) {
        List<String> present = presentRoles(holder);
        List<String> ready = holder.roles().stream().filter(role -> !late.contains(role) || present.contains(role)).toList();
        Stream<String> kept = ready.equals(holder.roles()) ? Stream.empty() : without(present, ready).filter(role -> !late.contains(role));
        return Stream.concat(ready.stream(), kept).limit(ApplyLimits.MAX_PRINCIPAL_ROLES).toList();
    }

    private AccessChange pruned(Principal principal) {
        String name = principal.name();
        return deletes(principal)
                ? change(Action.DELETE, Kind.of(principal), name, List.of(),
                        Command.newBuilder().setPrincipalDelete(PrincipalDelete.newBuilder().setName(name)))
                : new AccessChange(Action.KEEP, Kind.of(principal), name, List.of("it makes this request"), List.of());
    }

    private List<AccessChange> prunedRoles() {
        Set<String> surplus = new TreeSet<>(state.roles().keySet());
        declared.roles().forEach(role -> surplus.remove(role.name()));
        return surplus.stream()
                .filter(name -> isUnwanted(Kind.ROLE, name))
                .map(name -> usedRoles.contains(name)
                        ? new AccessChange(Action.KEEP, Kind.ROLE, name, List.of("it is in use"), List.of())
                        : change(Action.DELETE, Kind.ROLE, name, List.of(),
                                Command.newBuilder().setRoleDelete(RoleDelete.newBuilder().setName(name))))
                .toList();
    }

    private Optional<AccessChange> role(Role role) {
        Role before = state.roles().get(role.name());
        String mark = before == null ? ownership.label() : "";
        List<Role.Grant> had = presentGrants(role);
        List<String> details = Stream.concat(
                        without(role.grants(), had).map(grant -> "+" + describe(grant)),
                        without(had, role.grants()).map(grant -> "-" + describe(grant)))
                .toList();
        return details.isEmpty()
                ? Optional.empty()
                : Optional.of(change(before == null ? Action.CREATE : Action.UPDATE, Kind.ROLE, role.name(), details,
                        Command.newBuilder().setRolePut(role.withDeclaredBy(mark).wire())));
    }

    private static String describe(Role.Grant grant) {
        String right = grant.right().word();
        String start = "'" + grant.span().start().toUtf8() + "'";
        if (grant.isPrefix()) {
            return grant.right().isOnNames() ? right + " prefix " + start : right;
        }
        return grant.span().isOnly()
                ? right + " key " + start
                : right + " from " + start + grant.span().end().map(end -> " to '" + end.toUtf8() + "'").orElse("");
    }

    /**
     * Grants and revokes single roles. Replacing the principal would end its watches, and a rotated token's overlap.
     */
    private static Optional<AccessChange> memberships(Holder holder, List<String> had, List<String> wanted) {
        Iterator<String> granted = without(wanted, had).iterator();
        Iterator<String> revoked = without(had, wanted).iterator();
        List<String> details = new ArrayList<>();
        List<Command> commands = new ArrayList<>();
        int held = had.size();
        while (granted.hasNext() || revoked.hasNext()) {
            // Granting first leaves no moment without a right that both the old and the new roles have.
            boolean grant = granted.hasNext() && held < ApplyLimits.MAX_PRINCIPAL_ROLES;
            String role = (grant ? granted : revoked).next();
            held += grant ? 1 : -1;
            AuthEdit.Membership.Builder membership = AuthEdit.Membership.newBuilder().setPrincipal(holder.name()).setRole(role);
            AuthEdit.Builder edit = grant ? AuthEdit.newBuilder().setGrantRole(membership) : AuthEdit.newBuilder().setRevokeRole(membership);
            details.add((grant ? "+role " : "-role ") + role);
            commands.add(Command.newBuilder().setAuthEdit(edit).build());
        }
        return commands.isEmpty()
                ? Optional.empty()
                : Optional.of(new AccessChange(Action.UPDATE, holder.kind(), holder.name(), details, commands));
    }

    /**
     * Ends the credentials that must not get the new rights. A new secret must not get the old rights, so it stays
     * expired for now. A certificate or identity loses all roles, and gets the new roles together with its new
     * credential.
     */
    private Optional<AccessChange> retirement(Holder holder) {
        Principal before = state.principals().get(holder.name());
        if (before != null && before.credential() instanceof Credential.Token token && mayRetire(holder)) {
            return new TokenUpdate(holder, token, before.expiresMillis(), declared.overlap(), nowMillis).retirement().map(one ->
                    new AccessChange(Action.UPDATE, holder.kind(), holder.name(), List.of("the old credential ends before the rights change"), List.of(one)));
        }
        return losesAllRoles(holder) ? memberships(holder, presentRoles(holder), List.of()) : Optional.empty();
    }

    private boolean mayRetire(Holder holder) {
        boolean rightsChange = !Set.copyOf(presentRoles(holder)).equals(Set.copyOf(holder.roles())) || holder.roles().stream().anyMatch(changedRoles::contains);
        return rightsChange && !holder.name().equals(caller);
    }

    private boolean losesAllRoles(Holder holder) {
        Principal before = state.principals().get(holder.name());
        return before != null && holder.kind() != Kind.TOKEN && mayRetire(holder)
                && (!before.credential().equals(Credential.of(holder.put()))
                        || (holder.isExpired(nowMillis) && !before.isExpired(nowMillis)));
    }

    private Optional<AccessChange> credential(Holder holder) {
        Principal before = state.principals().get(holder.name());
        if (before == null) {
            List<String> details = Stream.concat(
                            holder.kind() == Kind.IDENTITY ? Stream.of(matches(holder)) : Stream.empty(),
                            holder.roles().stream().map(role -> "+role " + role))
                    .toList();
            return Optional.of(change(Action.CREATE, holder.kind(), holder.name(), details,
                    Command.newBuilder().setPrincipalPut(
                            holder.put().setMustBeNew(true).setDeclaredBy(ownership.label()))));
        }
        List<String> details = new ArrayList<>();
        if (before.expiresMillis() != holder.expiresMillis()) {
            details.add(holder.expiresMillis() == 0 ? "never expires" : "expires at " + Instant.ofEpochMilli(holder.expiresMillis()));
        }
        List<Command> commands;
        if (before.credential() instanceof Credential.Token token) {
            commands = new TokenUpdate(holder, token, before.expiresMillis(), declared.overlap(), nowMillis).commands(details::add);
        } else {
            commands = List.of(Command.newBuilder().setPrincipalPut(holder.put()).build());
            if (!before.credential().equals(Credential.of(holder.put()))) {
                details.add(matches(holder));
            }
            if (losesAllRoles(holder)) {
                holder.roles().forEach(role -> details.add("+role " + role));
            }
        }
        return details.isEmpty() ? Optional.empty() : Optional.of(new AccessChange(Action.UPDATE, holder.kind(), holder.name(), details, commands));
    }

    private static String matches(Holder holder) {
        String claims = holder.claims().isEmpty() ? "" : " " + new TreeMap<>(holder.claims());
        return "matches " + holder.credential() + claims;
    }

    private static <T> Stream<T> without(List<T> all, List<T> others) {
        return all.stream().distinct().filter(item -> !others.contains(item));
    }

    private static AccessChange change(Action action, Kind kind, String name, List<String> details, Command.Builder command) {
        return new AccessChange(action, kind, name, details, List.of(command.build()));
    }
}
