package io.canvass.kv.store.model;

import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigratedLease;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Refused;

/** The part of {@link Validity} that concerns the steps of a migration. */
public final class MigrationValidity {
    /** Every JSON parser keeps integers exact up to this value. */
    private static final long MAX_REVISION = 1L << 53;

    private MigrationValidity() {}

    static Optional<Refused> of(MigrationStep step) {
        Optional<Refused> ofKind = switch (step.getKindCase()) {
            case CLAIM -> ofRevision(step.getClaim().getRevision());
            case COPY -> ofRevision(step.getCopy().getRevision());
            case LOAD -> ofCount(step.getLoad().getKeyCount()).or(() -> ofKeys(step.getLoad().getKeyList()));
            case FOLLOW -> ofCount(step.getFollow().getEventCount()).or(() -> ofFollow(step.getFollow()));
            case LEASES -> ofCount(step.getLeases().getLeaseCount()).or(() -> ofLeases(step.getLeases().getLeaseList()));
            case FINISH, ABANDON -> Optional.empty();
            case KIND_NOT_SET -> Optional.of(CommandRefusals.invalid("The step has no kind."));
        };
        return unless(step.getSession() != 0 && step.getSequence() > 0, "A step needs a session and a sequence number.")
                .or(() -> ofKind)
                .or(() -> unless(step.getLongKeys() || !Commands.hasLongKeys(step), "A step with long keys must say so."));
    }

    private static Optional<Refused> ofRevision(long revision) {
        return unless(revision >= 1 && revision <= MAX_REVISION, "A revision must be from 1 to " + MAX_REVISION + ".");
    }

    private static Optional<Refused> ofCount(int items) {
        return unless(items <= ApplyLimits.MAX_MIGRATED_ITEMS, "A step has at most " + ApplyLimits.MAX_MIGRATED_ITEMS + " items.");
    }

    private static Optional<Refused> ofKeys(List<MigratedKey> keys) {
        ByteString before = ByteString.EMPTY;
        for (MigratedKey key : keys) {
            if (!isPut(key) || !isAscending(before, key.getKey())) {
                return Optional.of(CommandRefusals.invalid("The keys of a copy must be valid, and in ascending order."));
            }
            before = key.getKey();
        }
        return Optional.empty();
    }

    public static boolean isAscending(ByteString first, ByteString second) {
        return ByteString.unsignedLexicographicalComparator().compare(first, second) < 0;
    }

    private static Optional<Refused> ofFollow(MigrationStep.Follow follow) {
        long before = 0;
        for (MigratedKey event : follow.getEventList()) {
            if (!(isPut(event) || isDelete(event)) || event.getModRevision() < before) {
                return Optional.of(CommandRefusals.invalid("The events must be valid, and in the order of their revisions."));
            }
            before = event.getModRevision();
        }
        return follow.getThrough() == 0 ? Optional.empty() : ofRevision(follow.getThrough());
    }

    private static boolean isPut(MigratedKey key) {
        return hasKeyAndRevision(key)
                && key.getVersion() > 0
                && key.getCreateRevision() > 1
                && key.getCreateRevision() <= key.getModRevision();
    }

    private static boolean isDelete(MigratedKey key) {
        return hasKeyAndRevision(key)
                && key.getVersion() == 0
                && key.getCreateRevision() == 0
                && key.getLease() == 0
                && key.getValue().isEmpty();
    }

    /** Revision 1 is the empty store, which readers may have seen before the migration. */
    private static boolean hasKeyAndRevision(MigratedKey key) {
        return !key.getKey().isEmpty()
                && key.getKey().size() <= ApplyLimits.MAX_KEY_BYTES
                && key.getModRevision() > 1
                && key.getModRevision() <= MAX_REVISION;
    }

    private static Optional<Refused> ofLeases(List<MigratedLease> leases) {
        boolean valid = leases.stream().allMatch(lease ->
                lease.getId() != 0 && lease.getTtlMillis() >= 0 && lease.getTtlMillis() <= ApplyLimits.MAX_TTL_MILLIS);
        return unless(
                valid && leases.stream().mapToLong(MigratedLease::getId).sorted().distinct().count() == leases.size(),
                "Each lease needs its own nonzero ID, and a TTL of at most " + ApplyLimits.MAX_TTL_MILLIS + " milliseconds.");
    }

    private static Optional<Refused> unless(boolean holds, String detail) {
        return holds ? Optional.empty() : Optional.of(CommandRefusals.invalid(detail));
    }
}
