package io.canvass.kv.store;

import java.util.stream.Stream;

import io.canvass.kv.store.model.AuthValidity;
import io.canvass.kv.store.model.ClockRaise;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compare;
import io.canvass.proto.kv.v1.Grant;
import io.canvass.proto.kv.v1.Idempotency;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.RolePut;
import io.canvass.proto.kv.v1.Txn;

/**
 * What each format of the state store and each protocol version means.
 *
 * <p>The first command that needs a format raises the store to it. The format is replicated state, and changes what
 * later entries do. So {@link #neededBy} never changes its answer for a command, and a new store starts at
 * {@link #FIRST}, like every other replica of its log.
 *
 * <p>The protocol version says which commands a node can apply. Every peer has at least {@link Commands#FLOOR}. The
 * versions below it remain only as the formats of their data, and in old configuration entries. Those that have no
 * format added Pre-Vote (1), member details in the configuration (2), the reuse of an anonymous lease in a transaction
 * (5), and the tags of forwarded writes (10).
 */
public final class Formats {
    /** Puts and deletes. */
    static final long FIRST = 1;

    /** Protocol 3: the {@link SystemLayout} rows, for transactions, leases, locks, compaction and idempotency keys. */
    static final long SYSTEM = 2;

    /** Protocol 4: roles and principals. */
    static final long SECURITY = 3;

    /** Protocol 6: token rotation, counters with a TTL, and idempotency keys and leases for each principal. */
    static final long ROTATION = 4;

    /** Protocol 7: lock claims. */
    static final long CLAIMS = 5;

    /** Protocol 8: the rules of {@link AtMostOnce}, deadlines, series, and the rights to a revoked lease's keys. */
    static final long RESULTS = 6;

    /** Protocol 9: etcd's transactions and puts, batched renewals and migrations. Any lease ID may be in use. */
    static final long ETCD = 7;

    /** Protocol 11: etcd's users, its rules for leases, and its sizes. */
    static final long ETCD_USERS = 8;

    /** Protocol 12: lease checkpoints, and grants that cover a range together. */
    static final long CHECKPOINTS = 9;

    /** Protocol 13: the author and time of each version. */
    static final long AUTHORS = 10;

    /** Protocol 14: identities, and callers with a JWT. An author may be longer than a name. */
    static final long IDENTITIES = 11;

    /** Protocol 15: the declaration that manages a role or principal, an empty start, and the lease reserve. */
    static final long DECLARATIONS = 12;

    /** Protocol 16: the rights {@code report} and {@code propose}, {@link FolderKeys} and {@link FolderUsage}. */
    static final long FOLDERS = 13;

    static final long NEWEST = FOLDERS;

    /** The protocol version of {@link #FOLDERS}. It also adds the short scale of {@link ClockRaise}. */
    private static final int FOLDERS_VERSION = 16;

    private Formats() {}

    /**
     * The lowest protocol version that can apply this command, at least {@link Commands#FLOOR}. An older node would
     * halt on it.
     */
    public static int protocolOf(Command command) {
        return command.getRaiseRevision().getShortScale() ? FOLDERS_VERSION : protocolOf(neededBy(command));
    }

    /** The lowest protocol version that can open a store in this format, at least {@link Commands#FLOOR}. */
    static int protocolOf(long format) {
        return format >= FOLDERS ? FOLDERS_VERSION : Commands.FLOOR;
    }

    /** @throws IllegalArgumentException if the command has no kind */
    static long neededBy(Command command) {
        // A raise by the clock needs only the system rows. So nodes with a capped protocol can be restored.
        if (command.getRaiseRevision().hasSinceMillis()) {
            return SYSTEM;
        }
        if (command.getAuthority().getFollowsFolders() || grantsOnFolders(command.getRolePut())
                || grantsOnFolders(command.getAuthEdit().getAddRole())) {
            return FOLDERS;
        }
        if (command.hasEmptyStart() || command.getUsesLeaseReserve() || namesDeclaration(command)) {
            return DECLARATIONS;
        }
        if (command.getAuthority().getIdentityCount() > 0 || command.getPrincipalPut().hasClaims()) {
            return IDENTITIES;
        }
        if (command.hasAuthorship()) {
            return AUTHORS;
        }
        if (command.hasLeaseCheckpoint() || command.getAuthority().getJoinsGrants()) {
            return CHECKPOINTS;
        }
        if (command.getTrusted() || command.getAuthority().getSharesLeases() || hasEtcdUsersOptions(command)) {
            return ETCD_USERS;
        }
        return hasEtcdOptions(command) ? ETCD : Math.max(ofKind(command), ofMarks(command));
    }

    private static long ofKind(Command command) {
        return switch (command.getKindCase()) {
            case PUT -> command.getPut().getLifeCase() != Put.LifeCase.LIFE_NOT_SET ? SYSTEM : FIRST;
            case DELETE, RAISE_REVISION -> FIRST;
            case ADD -> command.getAdd().hasTtlMillis() ? ROTATION : SYSTEM;
            case COMPACT, DELETE_RANGE, TXN, LEASE_GRANT, LEASE_RENEW, LEASE_REVOKE, LEASE_EXPIRE -> SYSTEM;
            case LOCK_ACQUIRE ->
                command.getLockAcquire().getClaim() != 0 || command.getLockAcquire().getToken() != 0 ? CLAIMS : SYSTEM;
            case LOCK_RELEASE -> command.getLockRelease().getClaim() != 0 ? CLAIMS : SYSTEM;
            case ROLE_PUT, ROLE_DELETE, PRINCIPAL_DELETE -> SECURITY;
            case PRINCIPAL_PUT -> command.getPrincipalPut().getOwnLeases() ? ROTATION : SECURITY;
            case TOKEN_ROTATE -> ROTATION;
            case FIRST_REVISION, LEASES_RENEW, MIGRATION -> ETCD;
            case AUTH_EDIT -> ETCD_USERS;
            case LEASE_CHECKPOINT -> CHECKPOINTS;
            case EMPTY_START -> DECLARATIONS;
            case KIND_NOT_SET -> throw new IllegalArgumentException("the command has no kind");
        };
    }

    private static long ofMarks(Command command) {
        Idempotency once = command.getIdempotency();
        if (once.getGuaranteed() || once.hasSinceMillis() || once.hasPart()
                || command.getLeaseRevoke().getCheckRights()) {
            return RESULTS;
        }
        if (once.getOfPrincipal()) {
            return ROTATION;
        }
        if (command.hasAuthority()) {
            return SECURITY;
        }
        return command.hasIdempotency() ? SYSTEM : FIRST;
    }

    private static boolean grantsOnFolders(RolePut role) {
        return role.getGrantCount() > 0 && role.getGrantList().stream()
                .anyMatch(grant -> Right.of(grant.getRight()).filter(Right::isOnFolders).isPresent());
    }

    private static boolean namesDeclaration(Command command) {
        return switch (command.getKindCase()) {
            case ROLE_PUT -> !command.getRolePut().getDeclaredBy().isEmpty();
            case PRINCIPAL_PUT -> !command.getPrincipalPut().getDeclaredBy().isEmpty();
            case AUTH_EDIT -> command.getAuthEdit().hasDeclare()
                    || !command.getAuthEdit().getAddRole().getDeclaredBy().isEmpty()
                    || !command.getAuthEdit().getAddUser().getDeclaredBy().isEmpty();
            default -> false;
        };
    }

    /** Whether a command of an older kind needs {@link #ETCD_USERS}. */
    private static boolean hasEtcdUsersOptions(Command command) {
        return switch (command.getKindCase()) {
            case PUT -> Commands.isLong(command.getPut().getKey());
            case TXN -> deletesMoreOrPutsLongKeys(command.getTxn());
            case MIGRATION -> command.getMigration().getLongKeys();
            case COMPACT -> command.getCompact().getAutomatic();
            case LEASE_EXPIRE -> command.getLeaseExpire().getSeparately();
            case PRINCIPAL_PUT -> command.getPrincipalPut().getCertificate().startsWith(AuthValidity.COMMON_NAME);
            case ROLE_PUT -> command.getRolePut().getGrantList().stream().anyMatch(Grant::hasRange);
            default -> false;
        };
    }

    private static boolean deletesMoreOrPutsLongKeys(Txn txn) {
        return txn.getLargeDeletes() || Stream.concat(txn.getThenList().stream(), txn.getOtherwiseList().stream())
                .anyMatch(operation -> operation.hasTxn()
                        ? deletesMoreOrPutsLongKeys(operation.getTxn())
                        : Commands.isLong(operation.getPut().getKey()));
    }

    /** Whether a command of an older kind uses a field of {@link #ETCD}. */
    private static boolean hasEtcdOptions(Command command) {
        return switch (command.getKindCase()) {
            case PUT -> keepsPart(command.getPut());
            case COMPACT -> command.getCompact().getMustAdvance();
            case DELETE_RANGE -> command.getDeleteRange().getReturnPrevious();
            case LEASE_GRANT -> command.getLeaseGrant().getId() != 0;
            case TXN -> command.getTxn().getDeletesMayOverlap()
                    || command.getTxn().getCompareList().stream().anyMatch(Formats::hasEtcdOptions)
                    || command.getTxn().getThenList().stream().anyMatch(Formats::hasEtcdOptions)
                    || command.getTxn().getOtherwiseList().stream().anyMatch(Formats::hasEtcdOptions);
            default -> false;
        };
    }

    private static boolean hasEtcdOptions(Compare compare) {
        return compare.hasRange() || compare.hasSignedLease() || compare.getMustExist();
    }

    private static boolean hasEtcdOptions(Operation operation) {
        return operation.hasRange() || operation.hasTxn() || operation.hasTakeRange() || keepsPart(operation.getPut());
    }

    private static boolean keepsPart(Put put) {
        return put.getKeepValue() || put.hasKeepLease();
    }
}
