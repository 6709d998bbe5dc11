package io.canvass.kv.store.model;

/**
 * Limits that the state machine enforces. They are constants, because replicas with different limits would diverge.
 * Configurable limits are checked before a command is proposed.
 */
public final class ApplyLimits {
    /** Maximum number of keys and lock tickets that one entry may delete. */
    public static final int MAX_DELETED_KEYS = 10_000;
    /** Like {@link #MAX_DELETED_KEYS}, for a transaction with {@code large_deletes}. */
    public static final int MAX_LARGE_DELETE_KEYS = 100_000;
    /** Maximum total size of the keys that one entry deletes, and of those that it reads. 10,000 short keys never reach it. */
    public static final int MAX_TOUCHED_KEY_BYTES = 10 << 20;
    /** Maximum length of a key. */
    public static final int MAX_KEY_BYTES = 32 << 10;
    /** Maximum length of a key in a URL, and of any key before protocol 11. */
    public static final int MAX_SHORT_KEY_BYTES = 1024;
    /** Maximum total size, in bytes, of the keys and values that one transaction returns. */
    public static final long MAX_RESULT_BYTES = 8L << 20;

    /** Maximum number of keys that one transaction reads for its ranges and its comparisons of ranges. */
    public static final int MAX_SCANNED_KEYS = 10_000;

    /** Maximum total size of the values that one transaction compares in ranges, sorts, keeps or reads from history. */
    public static final long MAX_SCANNED_BYTES = 16L << 20;

    /** Maximum depth of nested transactions. Protobuf could not parse an entry that is nested 50 deep. */
    public static final int MAX_TXN_DEPTH = 32;

    /** Maximum number of leases that one entry renews. */
    public static final int MAX_RENEWED_LEASES = 1000;
    /**
     * How long every stored result is kept, in log time. Log time can run an eighth faster than real time, so this is
     * more than the ten minutes that the manual promises.
     */
    public static final long MIN_RESULT_MILLIS = 12L * 60 * 1000;
    /** Results up to this size are stored whole. Of a larger result, only an outline is certain to be kept. */
    public static final int MAX_SMALL_RESULT_BYTES = 512;
    /** Maximum number of rows that one entry may evict from the {@link ResultQueue}. */
    public static final int MAX_EVICTED_RESULTS = 32;
    /** The number of stored results above which those older than {@link #MIN_RESULT_MILLIS} are evicted. */
    public static final long MAX_RECEIPTS = 100_000;
    /** Maximum total size of the large results. Before format 6, it applies to all stored results. */
    public static final long MAX_RECEIPT_BYTES = 64L << 20;
    /** How long a stored result is valid, in log time. */
    public static final long RECEIPT_MILLIS = 24L * 60 * 60 * 1000;
    /** Maximum number of stored results that one entry may evict. */
    public static final int MAX_DROPPED_RECEIPTS = 1000;
    public static final int MAX_IDEMPOTENCY_KEY_BYTES = 255;
    public static final int MAX_DIGEST_BYTES = 64;
    public static final long MAX_LEASES = 1_000_000;
    /** Leases allowed above {@link #MAX_LEASES}, for commands with {@code uses_lease_reserve}. */
    public static final long RESERVED_LEASES = 100_000;
    /** Maximum total size of one principal's reports and proposals. */
    public static final long MAX_FOLDER_BYTES = 256L << 20;
    /** Bytes allowed above {@link #MAX_FOLDER_BYTES}, for keys with an empty value. */
    public static final long RESERVED_FOLDER_BYTES = 1L << 20;
    /** Added to the size of each report or proposal key, which limits the number of such keys. */
    public static final long FOLDER_KEY_OVERHEAD_BYTES = 1024;
    /** About ten years. */
    public static final long MAX_TTL_MILLIS = 10L * 365 * 24 * 60 * 60 * 1000;
    /** Maximum number of waiters per lock. */
    public static final int MAX_WAITERS = 1000;
    /** Maximum length of a lock name, election name, owner or candidate. */
    public static final int MAX_NAME_BYTES = 1024;

    public static final int MAX_ROLES = 1000;
    /** Maximum number of grants per role. */
    public static final int MAX_GRANTS = 64;
    /** Maximum total size of a role's prefixes, which every node keeps in memory. */
    public static final int MAX_ROLE_BYTES = 8 << 10;
    public static final int MAX_PRINCIPALS = 10_000;
    /** Maximum number of replaced secrets that remain valid per token. */
    public static final int MAX_PREVIOUS_SECRETS = 4;
    /** Maximum number of roles per principal. */
    public static final int MAX_PRINCIPAL_ROLES = 16;
    /** Maximum length of a role or principal name. */
    public static final int MAX_AUTH_NAME_BYTES = 63;
    /** Maximum length of a principal's certificate name. */
    public static final int MAX_CERTIFICATE_BYTES = 512;
    /** Maximum number of claims per identity. */
    public static final int MAX_CLAIMS = 16;
    /** Maximum total size of the names and values of an identity's claims. */
    public static final int MAX_CLAIMS_BYTES = 1024;
    /** Maximum length of an author that comes from a JWT. */
    public static final int MAX_LABEL_BYTES = 255;

    /** Maximum number of keys, events or leases in one step of a migration. */
    public static final int MAX_MIGRATED_ITEMS = 10_000;

    private ApplyLimits() {}
}
