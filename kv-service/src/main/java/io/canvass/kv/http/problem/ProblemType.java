package io.canvass.kv.http.problem;

import java.util.Arrays;
import java.util.Optional;

/** All error types of the API (RFC 9457). Each node explains them at {@code /problems/{name}}. */
public enum ProblemType {
    INVALID_KEY("invalid-key", 400, "The key is not valid", Outcome.NOT_APPLIED, false,
            "The path does not name a key. In /v1/kv/{key} a key must be 1 to 1024 bytes of UTF-8, without control"
                    + " characters, without '\\', and without empty, '.' or '..' segments; ';' is written %3B, '%' is"
                    + " written %25. The same holds for the name of a counter, lock or election.",
            "Correct the key, or use /v1/kv64/{base64url of the key}, which accepts any bytes. Names have"
                    + " /v1/counters64, /v1/locks64 and /v1/elections64."),
    INVALID_REQUEST("invalid-request", 400, "The request is not valid", Outcome.NOT_APPLIED, false,
            "The request line, a header, a query parameter or the body is malformed or not supported by this endpoint.",
            "Correct the request as the detail describes. An unchanged retry will fail again."),
    REFUSING_TO_DELETE_EVERYTHING("refusing-to-delete-everything", 400, "That would delete everything",
            Outcome.NOT_APPLIED, false,
            "A range DELETE without a prefix, start or end would delete every key.",
            "Specify a prefix. To delete every key, add all=true."),
    REVISION_IN_FUTURE("revision-in-future", 400, "The revision does not exist yet", Outcome.NOT_APPLIED, false,
            "The requested revision is newer than the store's revision, which is returned in Kv-Store-Revision or 'revision'.",
            "Use a revision that this cluster returned. To wait for a revision, read with min-revision."),
    INVALID_SNAPSHOT("invalid-snapshot", 400, "The snapshot is not valid", Outcome.NOT_APPLIED, false,
            "The body is not a snapshot from GET /v1/snapshot, is damaged or truncated, or does not match its digest. The"
                    + " detail describes the fault.",
            "Do not rely on that file. Take a new snapshot and verify it."),
    UNAUTHENTICATED("unauthenticated", 401, "Authentication is required", Outcome.NOT_APPLIED, false,
            "The request has no token or client certificate, or its credential is unknown, revoked or expired.",
            "Send a token with Authorization: Bearer …. An admin can create one with POST /v1/auth/tokens."),
    FORBIDDEN("forbidden", 403, "Permission denied", Outcome.NOT_APPLIED, false,
            "The caller lacks the right that the detail names. The response does not reveal whether the key exists.",
            "Ask an admin to add the right to one of your roles. GET /v1/auth/whoami lists your rights."),
    CROSS_ORIGIN("cross-origin", 403, "A web page from another site may not write", Outcome.NOT_APPLIED, false,
            "A browser sent this request for a page that the node does not trust, as Sec-Fetch-Site or Origin shows.",
            "Send the request from a program, or have the operator add the page's origin to kv.security.trusted-origins."),
    UNKNOWN_HOST("unknown-host", 403, "The node does not serve this host name", Outcome.NOT_APPLIED, false,
            "Authentication is off, and the Host header has a DNS name that the node does not know as its own.",
            "Use the node's IP address, or have the operator add the name's URL to kv.security.trusted-origins."),
    NOT_FOUND("not-found", 404, "Nothing is served under this path", Outcome.NOT_APPLIED, false,
            "The path is not part of this API.",
            "Keys are under /v1/kv/{key}; check the path's spelling."),
    KEY_NOT_FOUND("key-not-found", 404, "The key does not exist", Outcome.NONE, false,
            "The key did not exist at the revision in Kv-Store-Revision.",
            "Create it with PUT, or list the keys with GET /v1/kv?prefix=."),
    LEASE_NOT_FOUND("lease-not-found", 404, "There is no such lease", Outcome.NOT_APPLIED, false,
            "The lease has expired, was revoked or never existed. Any keys and locks attached to it were removed.",
            "Create a new lease, and write its keys again."),
    LOCK_NOT_FOUND("lock-not-found", 404, "The lock or election has no holder", Outcome.NONE, false,
            "The lock or election currently has no holder and no waiters.",
            "Acquire it with PUT."),
    MEMBER_NOT_FOUND("member-not-found", 404, "There is no such member", Outcome.NOT_APPLIED, false,
            "No voter or observer has this node ID. The member may have been removed.",
            "GET /v1/cluster/members lists the members."),
    ROLE_NOT_FOUND("role-not-found", 404, "There is no such role", Outcome.NOT_APPLIED, false,
            "No role has this name.",
            "GET /v1/auth/roles lists the roles. PUT /v1/auth/roles/{name} creates one."),
    PRINCIPAL_NOT_FOUND("principal-not-found", 404, "There is no such token or certificate", Outcome.NOT_APPLIED, false,
            "No token or certificate has this name. It may already have been revoked.",
            "GET /v1/auth/tokens and GET /v1/auth/certificates list them."),
    METHOD_NOT_ALLOWED("method-not-allowed", 405, "The method is not allowed here", Outcome.NOT_APPLIED, false,
            "The path exists, but not for this method.",
            "Use one of the methods that the Allow header names."),
    NOT_ACCEPTABLE("not-acceptable", 406, "The requested media type is not available", Outcome.NOT_APPLIED, false,
            "The Accept header excludes the media type of this URL. Values are application/octet-stream. Pages and"
                    + " ?format=json are application/json.",
            "Put the media type of this URL, or */*, in the Accept header."),
    REQUEST_TIMEOUT("request-timeout", 408, "The request did not arrive in time", Outcome.NOT_APPLIED, true,
            "The client stopped sending, or sent too slowly, before the whole value had arrived.",
            "Send the request again."),
    LOCK_HELD("lock-held", 409, "The lock or election is already held", Outcome.NOT_APPLIED, true,
            "Another client holds the lock or election. 'holder' contains that client's name, fencing token and"
                    + " remaining time.",
            "Retry after the Retry-After delay, or wait in the queue with ?wait=30s."),
    QUEUE_FULL("queue-full", 409, "The queue is full", Outcome.NOT_APPLIED, true,
            "The lock or election has the maximum number of waiters, given in 'limit'.",
            "Retry later."),
    IDEMPOTENCY_IN_FLIGHT("idempotency-in-flight", 409, "A request with this Idempotency-Key is in progress",
            Outcome.NOT_APPLIED, true,
            "This node is still busy with a request that has the same Idempotency-Key.",
            "Retry after the Retry-After delay to get the result of the first request."),
    NOT_A_NUMBER("not-a-number", 409, "The key's value is not a number", Outcome.NOT_APPLIED, false,
            "A counter's value must be a decimal 64-bit number. This key's value is not such a number, and 'current'"
                    + " describes it.",
            "Use another name, or overwrite the key with a number."),
    OUT_OF_RANGE("out-of-range", 409, "The counter would leave its range", Outcome.NOT_APPLIED, false,
            "The sum would be below min, above max or too large for 64 bits. 'current' contains the counter's value.",
            "Add a smaller amount, or change min or max."),
    TOO_MANY_LEASES("too-many-leases", 409, "Too many leases", Outcome.NOT_APPLIED, true,
            "The cluster has the maximum number of leases, given in 'limit'. Each key or lock with its own TTL counts as one lease.",
            "Revoke unused leases, or attach several keys to one lease."),
    TOO_MANY_REPORTS("too-many-reports", 409, "Too many reports and proposals", Outcome.NOT_APPLIED, true,
            "The principal's reports and proposals under .canvass-folders/ would take more bytes than 'limit'.",
            "Give each application its own token, or delete the reports that no instance needs."),
    ROLE_IN_USE("role-in-use", 409, "The role is in use", Outcome.NOT_APPLIED, false,
            "A token or certificate still has this role, and would lose rights if the role were deleted.",
            "Revoke the token or certificate first, or change the role with PUT."),
    PRINCIPAL_EXISTS("principal-exists", 409, "The name is taken", Outcome.NOT_APPLIED, false,
            "A token or certificate already has this name. An earlier attempt of this request may have created it.",
            "Choose another name, or revoke the existing one first."),
    CERTIFICATE_TAKEN("certificate-taken", 409, "The certificate belongs to another principal", Outcome.NOT_APPLIED, false,
            "This certificate identity is registered under another name. A certificate can identify only one principal.",
            "Delete the other registration first."),
    TOO_MANY_PRINCIPALS("too-many-principals", 409, "Too many roles, tokens or certificates", Outcome.NOT_APPLIED, false,
            "The cluster has the maximum number of roles, or of tokens and certificates. 'limit' contains the maximum.",
            "Delete unused roles, tokens or certificates."),
    CHANGE_PENDING("change-pending", 409, "Another membership change is in progress", Outcome.NOT_APPLIED, true,
            "Membership changes run one at a time. The change at the log index in 'pending' is not committed yet.",
            "Retry when that change is committed. If it stays pending, check GET /v1/cluster for unreachable voters."),
    WOULD_LOSE_QUORUM("would-lose-quorum", 409, "Too few voters would be left", Outcome.NOT_APPLIED, false,
            "After this change, no majority of voters would be available. The cluster could not commit anything, or even undo"
                    + " the change.",
            "Restart the voters that the detail names, or first remove those that are permanently lost. ?force=true skips"
                    + " this check, but cannot remove the last voter."),
    ALREADY_A_MEMBER("already-a-member", 409, "The node is already a member", Outcome.NOT_APPLIED, false,
            "A voter or observer already has this node ID. An earlier attempt of this request may have added it.",
            "Look at GET /v1/cluster/members/{id}. If the node came back with an empty disk, replace it."),
    NOTHING_TO_DO("nothing-to-do", 409, "There is nothing to change", Outcome.NOT_APPLIED, false,
            "The member is already in the requested state. An earlier attempt of this request may have changed it.",
            "No action is needed."),
    MEMBER_BEHIND("member-behind", 409, "The member is too far behind", Outcome.NOT_APPLIED, true,
            "The member is missing many log entries. As a voter, it could delay commits.",
            "Retry when it has caught up. GET /v1/cluster shows its lag."),
    NOT_A_VOTER("not-a-voter", 409, "The member is not a voter", Outcome.NOT_APPLIED, false,
            "Only a voter can lead.",
            "Promote the member first, or choose a member that is a voter."),
    DIRECTORY_UNKNOWN("directory-unknown", 409, "The member's new directory is not known", Outcome.NOT_APPLIED, true,
            "A replica is identified by its node ID and its data directory. The node has not yet connected from a new"
                    + " data directory, so the new directory ID is unknown.",
            "Start the node with an empty directory and retry, or specify directoryId."),
    DIRECTORY_IN_USE("directory-in-use", 409, "The member's directory is in use", Outcome.NOT_APPLIED, false,
            "The replica that you want to replace is still connected, so its data is not lost.",
            "Stop the node first, or add ?force=true to skip this check."),
    TRANSFER_FAILED("transfer-failed", 409, "The leadership transfer failed", Outcome.NOT_APPLIED, true,
            "The target did not respond or did not catch up in time. The previous leader still leads, or another voter was elected.",
            "Retry, or choose another voter."),
    NOT_SAFE_TO_STOP("not-safe-to-stop", 409, "The member should not be stopped now", Outcome.NONE, true,
            "Without this member, too few voters would be connected and up to date.",
            "Wait until the other voters have caught up, and check again."),
    TOO_MANY_MEMBERS("too-many-members", 409, "Too many members", Outcome.NOT_APPLIED, false,
            "The cluster has the maximum number of members. Each member adds connections to every node and work for the leader.",
            "Remove a member first."),
    PEERS_NEED_TLS("peers-need-tls", 409, "The node accepts no peer", Outcome.NOT_APPLIED, false,
            "The node has authentication, but no certificate for its peers. Without TLS, any user of its machine could"
                    + " act as the new member.",
            "Set up TLS between nodes, restart the node, and add the member again."),
    NOT_SUPPORTED("not-supported", 409, "Not all members support this change", Outcome.NOT_APPLIED, false,
            "Some members run an older version that cannot read this change.",
            "Upgrade all members first."),
    MIGRATING("migrating", 409, "A migration is in progress", Outcome.NOT_APPLIED, false,
            "kvctl migrate-etcd is loading this cluster. Until it has finished, keys, leases and locks can be neither read nor"
                    + " written.",
            "Keep using etcd. The operator ends the migration with kvctl migrate-etcd finish or kvctl migrate-etcd abandon."),
    MIGRATION_CONFLICT("migration-conflict", 409, "The migration cannot take this step", Outcome.NOT_APPLIED, false,
            "The cluster is not empty, its migration has another source, or another kvctl has taken it over.",
            "Check the state with kvctl migrate-etcd status."),
    SNAPSHOT_RUNNING("snapshot-running", 409, "Another snapshot is in progress", Outcome.NOT_APPLIED, true,
            "To limit disk use, a node creates one snapshot at a time and verifies one at a time.",
            "Wait until the other snapshot has finished, or use another node."),
    BACKUP_FAILED("backup-failed", 409, "The backup failed", Outcome.NOT_APPLIED, false,
            "The leader has no kv.backup.destination, or could not store and verify a backup there.",
            "Correct the cause that the detail names, and retry. GET /v1/snapshot needs no destination."),
    REVISION_COMPACTED("revision-compacted", 410, "The revision has been compacted", Outcome.NONE, false,
            "History is kept for a limited time (kv.history). The requested revision is older than compactRevision.",
            "Read the current state, or a revision from compactRevision on. Restart a watch with initial=true."),
    IDEMPOTENCY_EXPIRED("idempotency-expired", 410, "The retry can no longer be answered", Outcome.UNKNOWN, false,
            "This attempt changed nothing, but an earlier attempt with this Idempotency-Key may have been applied. The time in"
                    + " Idempotency-Since is too long ago, or the first result is no longer stored in full.",
            "Read the keys to see what happened. To write again, use a new Idempotency-Key."),
    LENGTH_REQUIRED("length-required", 411, "The body needs a Content-Length", Outcome.NOT_APPLIED, false,
            "Over HTTP/2, a value or an import that its client cancels would look complete without this header.",
            "Send Content-Length, or use HTTP/1.1. Behind a proxy, let the proxy use HTTP/1.1 to the node."),
    PRECONDITION_FAILED("precondition-failed", 412, "The precondition failed", Outcome.NOT_APPLIED, false,
            "The key does not satisfy If-Match or If-None-Match. 'current' and the ETag header show its current state.",
            "Read the key again, and retry with its current ETag."),
    CLUSTER_CHANGED("cluster-changed", 412, "The request is for another cluster", Outcome.NOT_APPLIED, false,
            "The request's Kv-Cluster-Id is not the ID of this node's cluster. The cluster was replaced, restored or recovered,"
                    + " or the URL leads to another one.",
            "Discard the revisions, cursors, leases and lock tokens of the earlier cluster, and read again. The response's"
                    + " Kv-Cluster-Id is the new ID."),
    VALUE_TOO_LARGE("value-too-large", 413, "The value is too large", Outcome.NOT_APPLIED, false,
            "The value exceeds the size limit. 'limit' is the maximum in bytes, 'actual' is the size sent (if known), and"
                    + " 'property' is the setting.",
            "Store a smaller value, split the value over several keys, or have the operator raise the setting on"
                    + " every node."),
    TOO_MANY_OPERATIONS("too-many-operations", 413, "The request is too large", Outcome.NOT_APPLIED, false,
            "The request has more operations, keys or bytes than fit in one log entry. 'limit' is the maximum, 'actual' is"
                    + " the requested amount, and 'property' is the setting, if there is one.",
            "Split it into several requests. They will not be atomic as a group."),
    BODY_TOO_LARGE("body-too-large", 413, "The body is too large", Outcome.NOT_APPLIED, false,
            "The body exceeds this endpoint's size limit. 'limit' is the maximum in bytes, and 'actual' is the size sent.",
            "Correct the request."),
    SNAPSHOT_TOO_LARGE("snapshot-too-large", 413, "The snapshot is too large to be checked here", Outcome.NOT_APPLIED,
            false,
            "The snapshot exceeds this node's limit for verification. 'limit' is the maximum in bytes, 'actual' is its size,"
                    + " and 'property' is the setting.",
            "Check it with 'kvctl snapshot verify FILE' on another machine, or have the operator raise the setting."),
    UNSUPPORTED_MEDIA_TYPE("unsupported-media-type", 415, "The body's media type or encoding is not supported", Outcome.NOT_APPLIED,
            false,
            "A value may have any Content-Type but no Content-Encoding, because it is stored and returned byte for byte. JSON"
                    + " bodies require application/json. Batches and imports require application/x-ndjson.",
            "Send the body as the detail says."),
    EXPECTATION_FAILED("expectation-failed", 417, "The expectation cannot be met", Outcome.NOT_APPLIED, false,
            "The Expect header asks for something other than 100-continue.",
            "Send the request without that header."),
    NOT_LEADER("not-leader", 421, "This node is not the leader", Outcome.NOT_APPLIED, false,
            "The request had Kv-Routing: local, so it was not forwarded. 'leader' identifies the leader, if one is known.",
            "Send the request to the leader, or omit the header so that the node forwards it."),
    IDEMPOTENCY_KEY_REUSED("idempotency-key-reused", 422, "The Idempotency-Key was used for another request",
            Outcome.NOT_APPLIED, false,
            "A different request has already used this key. The key stays bound to that request while its result is stored.",
            "Use a new key for each new request."),
    EARLIER_LINE_FAILED("earlier-line-failed", 424, "An earlier line of the batch failed", Outcome.NOT_APPLIED, true,
            "An earlier line failed for a temporary reason. This line was not run, because a retry would run the two out of order.",
            "Send the whole batch again."),
    IDEMPOTENCY_SINCE_UNKNOWN("idempotency-since-unknown", 428, "The write needs the cluster's time", Outcome.NOT_APPLIED, false,
            "The Idempotency-Since header is 0, or a time that the cluster has not reached.",
            "Send the write again, with the value of this response's Kv-Time header in Idempotency-Since."),
    PRECONDITION_REQUIRED("precondition-required", 428, "The write needs a precondition", Outcome.NOT_APPLIED, false,
            "Keys under kv.require-precondition-prefixes accept only conditional writes. Releasing a lock or election always"
                    + " requires its token.",
            "Send If-Match with the ETag that you read, or If-None-Match: * to create the key. Release a lock with"
                    + " If-Match and its token."),
    RATE_LIMITED("rate-limited", 429, "Too many requests from this client", Outcome.NOT_APPLIED, true,
            "The client exceeded its limit of requests per second (kv.request.max-rate).",
            "Retry after the Retry-After delay."),
    TOO_MANY_WATCHES("too-many-watches", 429, "Too many open watches on this node", Outcome.NOT_APPLIED, true,
            "Each watch uses memory, so their number is limited. 'limit' is the maximum, and 'property' is the setting.",
            "Watch one prefix instead of several keys, close some watches, or use another node."),
    INTERNAL_ERROR("internal-error", 500, "The service failed", Outcome.UNKNOWN, false,
            "An unexpected error occurred in the service. A write may or may not have been applied.",
            "Read the key before you retry a write. Give the requestId to the operator, who can find the cause in the log."),
    NOT_IMPLEMENTED("not-implemented", 501, "The request asks for something that is not implemented",
            Outcome.NOT_APPLIED, false,
            "The request uses an unsupported HTTP feature, such as a transfer coding other than chunked, or needs a"
                    + " feature that some members are too old to support.",
            "Send the request without that feature, or upgrade the members that are too old."),
    NO_QUORUM("no-quorum", 503, "No leader can be reached", Outcome.NOT_APPLIED, true,
            "Too few voters can reach each other, or this node is cut off from them. Reads with consistency=local still work.",
            "Retry after the Retry-After delay, on this node or another one."),
    LEADER_NOT_READY("leader-not-ready", 503, "The leader cannot begin a change yet", Outcome.NOT_APPLIED, true,
            "The leader has not yet committed an entry in its epoch, or is transferring leadership.",
            "Retry after the Retry-After delay."),
    OVERLOADED("overloaded", 503, "The node is overloaded", Outcome.NOT_APPLIED, true,
            "A capacity limit was reached. The request was rejected before anything was done.",
            "Retry after the Retry-After delay, with some jitter."),
    STARTING("starting", 503, "The node is starting", Outcome.NOT_APPLIED, true,
            "The node has not caught up with its own log yet.",
            "Retry after the Retry-After delay, or use another node."),
    DRAINING("draining", 503, "The node is stopping", Outcome.NOT_APPLIED, true,
            "The node is shutting down and takes no new requests.",
            "Send the request to another node, or to this node after it has restarted."),
    OUT_OF_SERVICE("out-of-service", 503, "The node cannot serve", Outcome.NOT_APPLIED, true,
            "The node is stalled, cut off or far behind, so it ends and refuses watches and waits. Or it cannot get"
                    + " the key of a JWT from its issuer, or the JWT of a lock waiter has expired.",
            "Send the request to another node. A lock waiter keeps its place there."),
    REPLICA_DAMAGED("replica-damaged", 503, "This node's data is damaged", Outcome.NOT_APPLIED, true,
            "This node's data is corrupt or differs from the other replicas. It rejects reads and writes until an operator"
                    + " repairs it. Other nodes are not affected.",
            "Send the request to another node."),
    TOO_STALE("too-stale", 503, "This node is further behind than allowed", Outcome.NONE, true,
            "This node could not satisfy the read's max-staleness (time since it heard from the leader), max-lag"
                    + " (committed log entries not yet applied) or min-revision.",
            "Retry, use another node, or relax the limit."),
    REMOVED("removed", 503, "The node was removed from its cluster", Outcome.NOT_APPLIED, true,
            "This node was removed from the cluster. It accepts no writes, and its data is no longer updated.",
            "Send the request to a member of the cluster."),
    READ_ONLY_ALARM("read-only-alarm", 503, "The cluster is low on disk space", Outcome.NOT_APPLIED, true,
            "So many voters are low on disk space that the others do not form a majority. GET /v1/alarms lists the"
                    + " affected nodes. Reads and deletes still work. Writes resume automatically when space is"
                    + " available.",
            "Ask the operator to free disk space, and retry after a few seconds."),
    OUTCOME_UNKNOWN("outcome-unknown", 504, "It is not known whether the write happened", Outcome.UNKNOWN, false,
            "The write was submitted, but no result arrived in time. It may have been applied, may be applied later, or may never be.",
            "Read the key to find out. A write with an Idempotency-Key is safe to retry: it is applied once and returns the"
                    + " first result. A write with If-Match and an ETag, or with If-None-Match: *, is also safe to retry:"
                    + " it returns 412 if the first attempt was applied."),
    HTTP_VERSION_NOT_SUPPORTED("http-version-not-supported", 505, "The HTTP version is not supported",
            Outcome.NOT_APPLIED, false,
            "The request line has an unsupported HTTP version.",
            "Use HTTP/1.1."),
    QUOTA_EXCEEDED("quota-exceeded", 507, "A node's disk is nearly full", Outcome.NOT_APPLIED, true,
            "Free disk space on this node or the leader is below the minimum. Reads and deletes still work. Writes resume"
                    + " automatically when space is available.",
            "Ask the operator to free disk space. Retry after a few seconds, or use another node."),
    /** Not {@link #TOO_MANY_LEASES}, because the Java client takes a 409 as the stored result of all attempts. */
    LEASE_BUDGET_EXCEEDED("lease-budget-exceeded", 507, "A node's heap has no space for more leases",
            Outcome.NOT_APPLIED, true,
            "Every node keeps every lease on its heap, and the smallest heap holds the number in 'limit'. Each key or"
                    + " lock with its own TTL counts as one lease. Renewals and releases still work.",
            "Revoke unused leases, attach several keys to one lease, or give the node that the error names a larger"
                    + " heap.");

    private final String slug;
    private final int status;
    private final String title;
    private final Outcome outcome;
    private final boolean retryable;
    private final String meaning;
    private final String remedy;

    ProblemType(
            String slug, int status, String title, Outcome outcome, boolean retryable, String meaning, String remedy) {
        this.slug = slug;
        this.status = status;
        this.title = title;
        this.outcome = outcome;
        this.retryable = retryable;
        this.meaning = meaning;
        this.remedy = remedy;
    }

    /** The stable name that programs compare. It is the last segment of {@link #reference()}. */
    public String slug() {
        return slug;
    }

    public int status() {
        return status;
    }

    public String title() {
        return title;
    }

    /** Whether a write that failed with this problem was applied. */
    public Outcome outcome() {
        return outcome;
    }

    /** Whether an unchanged retry is safe and may succeed. */
    boolean retryable() {
        return retryable;
    }

    /** The explanation on the type's page. */
    public String meaning() {
        return meaning;
    }

    /** The advice on the type's page. */
    public String remedy() {
        return remedy;
    }

    /** Whether this type reports an exceeded limit. */
    boolean isLimit() {
        return switch (this) {
            case QUEUE_FULL, TOO_MANY_LEASES, TOO_MANY_MEMBERS, SNAPSHOT_RUNNING, VALUE_TOO_LARGE, TOO_MANY_OPERATIONS,
                    BODY_TOO_LARGE, SNAPSHOT_TOO_LARGE, RATE_LIMITED, TOO_MANY_WATCHES, OVERLOADED, QUOTA_EXCEEDED,
                    READ_ONLY_ALARM, LEASE_BUDGET_EXCEEDED, TOO_MANY_REPORTS -> true;
            default -> false;
        };
    }

    /** The {@code type} member: a root-relative reference, so that it works offline (RFC 9457, section 3.1.1). */
    public String reference() {
        return "/problems/" + slug;
    }

    /** Empty if no type has that name. */
    public static Optional<ProblemType> bySlug(String slug) {
        return Arrays.stream(values()).filter(type -> type.slug.equals(slug)).findFirst();
    }

    /** The type for an error status raised by Tomcat or Spring. */
    static Optional<ProblemType> byContainerStatus(int status) {
        return switch (status) {
            case 400 -> Optional.of(INVALID_REQUEST);
            case 401 -> Optional.of(UNAUTHENTICATED);
            case 403 -> Optional.of(FORBIDDEN);
            case 404 -> Optional.of(NOT_FOUND);
            case 405 -> Optional.of(METHOD_NOT_ALLOWED);
            case 406 -> Optional.of(NOT_ACCEPTABLE);
            case 408 -> Optional.of(REQUEST_TIMEOUT);
            case 415 -> Optional.of(UNSUPPORTED_MEDIA_TYPE);
            case 417 -> Optional.of(EXPECTATION_FAILED);
            case 500 -> Optional.of(INTERNAL_ERROR);
            case 501 -> Optional.of(NOT_IMPLEMENTED);
            case 503 -> Optional.of(DRAINING);
            case 505 -> Optional.of(HTTP_VERSION_NOT_SUPPORTED);
            default -> Optional.empty();
        };
    }

    /** Whether a failed write was applied. */
    public enum Outcome {
        /** The problem occurs only for reads. */
        NONE(""),
        NOT_APPLIED("not-applied"),
        /** The write may or may not have been applied. */
        UNKNOWN("unknown");

        private final String word;

        Outcome(String word) {
            this.word = word;
        }

        /** The {@code outcome} member; empty for {@link #NONE}. */
        public String word() {
            return word;
        }
    }
}
