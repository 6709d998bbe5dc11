package io.canvass.kv.http.calls;

import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.KeyValue;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.raft.core.Bytes;
import tools.jackson.core.JsonGenerator;

/** Converts the state machine's refusals into HTTP error responses. A refused command changes nothing on any replica. */
public final class WriteRefusals {
    private static final String UNDONE = " Nothing was changed.";

    private WriteRefusals() {}

    /** The error response includes the key's current state if the refusal contains that state. */
    public static ProblemException of(Refused refused) {
        return problem(refused).asException();
    }

    private static Problem problem(Refused refused) {
        String detail = refused.getDetail() + UNDONE;
        return switch (refused.getReason()) {
            case INVALID -> Problem.of(ProblemType.INVALID_REQUEST, detail);
            case DUPLICATE_KEY -> Problem.of(ProblemType.INVALID_REQUEST, detail + " Write each key only once, and not inside"
                    + " a deleted range.");
            case REVISION_IN_FUTURE -> Problem.of(ProblemType.REVISION_IN_FUTURE, detail + " The newest revision is "
                            + refused.getLimit() + ".")
                    .withMembers(json -> json.writeNumberProperty("revision", refused.getLimit()));
            case TOO_MANY_KEYS -> Problem.of(ProblemType.TOO_MANY_OPERATIONS, "More than " + refused.getLimit()
                            + " keys would be deleted at once." + UNDONE
                            + " Delete smaller ranges, or repeat a range DELETE with partial=true.")
                    .withMembers(json -> bound(json, refused));
            case RESULT_TOO_LARGE -> Problem.of(ProblemType.TOO_MANY_OPERATIONS, "The transaction reads "
                            + refused.getActual() + " bytes or more, but at most " + refused.getLimit() + " are allowed." + UNDONE
                            + " Read less at once.")
                    .withMembers(json -> bound(json, refused));
            case SCAN_TOO_LARGE -> Problem.of(ProblemType.TOO_MANY_OPERATIONS, detail).withMembers(json -> bound(json, refused));
            case NOT_A_NUMBER -> Problem.of(ProblemType.NOT_A_NUMBER, "The key's value is not a decimal 64-bit number." + UNDONE
                            + " Use another name, or overwrite the key with a number.")
                    .withMembers(json -> current(json, refused));
            case OUT_OF_RANGE -> Problem.of(ProblemType.OUT_OF_RANGE, detail + " Add a smaller amount, or change min or max.")
                    .withMembers(json -> current(json, refused));
            case LEASE_NOT_FOUND -> Problem.of(ProblemType.LEASE_NOT_FOUND, "The lease does not exist. It may have expired." + UNDONE
                    + " Create a new one with POST /v1/leases.");
            case TOO_MANY_LEASES -> Problem.of(ProblemType.TOO_MANY_LEASES, detail + " Revoke unused leases, or attach"
                    + " several keys to one lease.")
                    .withMembers(json -> bound(json, refused));
            case TOO_MANY_REPORTS -> Problem.of(ProblemType.TOO_MANY_REPORTS, detail + " Give each application its own token.")
                    .withMembers(json -> bound(json, refused));
            case MIGRATING -> Problem.of(ProblemType.MIGRATING, detail);
            case MIGRATION_CONFLICT -> Problem.of(ProblemType.MIGRATION_CONFLICT, detail);
            case ROLE_NOT_FOUND -> Problem.of(ProblemType.ROLE_NOT_FOUND, detail);
            case ROLE_IN_USE -> Problem.of(ProblemType.ROLE_IN_USE, detail);
            case PRINCIPAL_EXISTS -> Problem.of(ProblemType.PRINCIPAL_EXISTS, detail);
            case PRINCIPAL_NOT_FOUND -> Problem.of(ProblemType.PRINCIPAL_NOT_FOUND, detail);
            case CERTIFICATE_TAKEN -> Problem.of(ProblemType.CERTIFICATE_TAKEN, detail);
            case TOO_MANY_ROLES, TOO_MANY_PRINCIPALS -> Problem.of(ProblemType.TOO_MANY_PRINCIPALS, detail)
                    .withMembers(json -> bound(json, refused));
            case LOCK_HELD, QUEUE_FULL, NOT_HOLDER, FORBIDDEN, IDEMPOTENCY_KEY_REUSED, RESULT_DISCARDED, DEADLINE_PASSED,
                    SINCE_UNKNOWN, PART_TOO_EARLY, PART_TOO_LATE, KEY_NOT_FOUND, LEASE_EXISTS, REVISION_COMPACTED, ROLE_EXISTS,
                    ROLE_NOT_GRANTED, PERMISSION_NOT_GRANTED, NO_ROOT_USER, NO_ROOT_ROLE, UNKNOWN, UNRECOGNIZED ->
                throw new IllegalStateException("The store refused a write for an unexpected reason: " + refused.getReason());
        };
    }

    private static void bound(JsonGenerator json, Refused refused) {
        json.writeNumberProperty("limit", refused.getLimit());
        json.writeNumberProperty("actual", refused.getActual());
    }

    /** Writes the counter's current state. */
    private static void current(JsonGenerator json, Refused refused) {
        json.writeObjectPropertyStart("current");
        json.writeBooleanProperty("exists", refused.hasCurrent());
        if (refused.hasCurrent()) {
            KvJson.entry(json, stored(refused.getCurrent()));
        }
        json.writeEndObject();
    }

    public static StoredValue stored(KeyValue entry) {
        return new StoredValue(
                Bytes.wrap(entry.getKey().toByteArray()), Bytes.wrap(entry.getValue().toByteArray()),
                entry.getCreateRevision(), entry.getModRevision(), entry.getVersion(), entry.getLease());
    }
}
