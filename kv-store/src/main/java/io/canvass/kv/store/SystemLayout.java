package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.LockName;
import io.canvass.kv.store.model.StoreException;
import io.canvass.raft.core.Bytes;

/**
 * The layout of the system rows in the {@code default} column family. The first byte of the key is the row type.
 * Numbers are 8 bytes, big-endian. An escaped name is encoded as in {@link KeyLayout}, which keeps each name's rows
 * together.
 *
 * <table>
 *   <caption>Rows</caption>
 *   <tr><th>type</th><th>rest of the key</th><th>value</th></tr>
 *   <tr><td>1 sample</td><td>time in milliseconds</td><td>the store's revision at that time</td></tr>
 *   <tr><td>2 stored result</td><td>the idempotency key; if scoped, prefixed with 0, the principal's name and
 *       0</td><td>{@link StoredResults}: sequence, time, digest length (1 byte), digest, result</td></tr>
 *   <tr><td>3 eviction order</td><td>sequence</td><td>the idempotency key</td></tr>
 *   <tr><td>4 lease</td><td>ID</td><td>{@link LeaseRecord}: TTL in milliseconds, renewals, attachment count, flags (1
 *       byte), from format 9 an optional deadline, and from format 3 an optional owner</td></tr>
 *   <tr><td>5 attachment</td><td>lease, then either 1 and a user key, or 2 and a ticket's row key without its
 *       type</td><td>empty</td></tr>
 *   <tr><td>6 lock</td><td>space (1 byte), name</td><td>the holder's token, the number of waiters</td></tr>
 *   <tr><td>7 ticket</td><td>space (1 byte), escaped name, token</td><td>lease, owner</td></tr>
 *   <tr><td>8 owner</td><td>space (1 byte), escaped name, owner</td><td>{@link OwnerRecord}: token and, from format 5,
 *       claims</td></tr>
 *   <tr><td>9 role</td><td>name</td><td>{@link AuthRows}, from format 3</td></tr>
 *   <tr><td>10 principal</td><td>name</td><td>{@link AuthRows}, from format 3</td></tr>
 *   <tr><td>11 queued row</td><td>kind (1 byte), a hash of the principal and the idempotency key (16 bytes)</td><td>{@link
 *       ResultQueue}, from format 6, which no longer adds rows of types 2 and 3</td></tr>
 *   <tr><td>12 queue order</td><td>sequence</td><td>time, the queued row's key without its type</td></tr>
 *   <tr><td>13 large result</td><td>number</td><td>{@link LargeResults}: time, result</td></tr>
 *   <tr><td>14 migration</td><td>none</td><td>a {@code MigrationState} message, from format 7</td></tr>
 *   <tr><td>15 migrated part</td><td>number</td><td>some changes of an incomplete revision, as in {@code changes}</td></tr>
 *   <tr><td>20 authentication is required</td><td>none</td><td>empty, from format 8</td></tr>
 *   <tr><td>24 automatic compaction</td><td>none</td><td>{@link QuietCheck}: first and last revision, from format 8</td></tr>
 *   <tr><td>26 lease time</td><td>none</td><td>{@link CheckpointTime}, from format 9</td></tr>
 *   <tr><td>28 empty start</td><td>none</td><td>0 if it is held and 1 if it is confirmed, from format 12</td></tr>
 *   <tr><td>30 counted key</td><td>a report's or proposal's key</td><td>{@link FolderUsage}: size, principal, from format 13</td></tr>
 *   <tr><td>31 folder usage</td><td>principal</td><td>the total size of its counted keys, from format 13</td></tr>
 * </table>
 */
final class SystemLayout {
    static final byte SAMPLE = 1;
    static final byte RECEIPT = 2;
    static final byte RECEIPT_TURN = 3;
    static final byte LEASE = 4;
    static final byte ATTACHMENT = 5;
    static final byte LOCK = 6;
    static final byte TICKET = 7;
    static final byte OWNER = 8;
    static final byte ROLE = 9;
    static final byte PRINCIPAL = 10;
    static final byte QUEUED = 11;
    static final byte QUEUE_ORDER = 12;
    static final byte LARGE_RESULT = 13;
    static final byte MIGRATION = 14;
    static final byte MIGRATED_PART = 15;
    static final byte AUTH_REQUIRED = 20;
    static final byte AUTOMATIC_COMPACTION = 24;
    static final byte CHECKPOINT_TIME = 26;
    static final byte EMPTY_START = 28;
    static final byte COUNTED_KEY = 30;
    static final byte FOLDER_USAGE = 31;

    static final byte ATTACHED_KEY = 1;
    static final byte ATTACHED_TICKET = 2;

    private static final byte[] NONE = new byte[0];

    private SystemLayout() {}

    /** All rows of one type. */
    static KeySpan all(byte type) {
        return KeySpan.prefix(Bytes.wrap(new byte[] {type}));
    }

    static byte[] sample(long timeMillis) {
        return numbered(SAMPLE, timeMillis);
    }

    static byte[] receipt(byte[] key) {
        return ByteBuffer.allocate(1 + key.length).put(RECEIPT).put(key).array();
    }

    static byte[] receiptTurn(long sequence) {
        return numbered(RECEIPT_TURN, sequence);
    }

    static byte[] queued(byte[] id) {
        return ByteBuffer.allocate(1 + id.length).put(QUEUED).put(id).array();
    }

    static byte[] queueOrder(long sequence) {
        return numbered(QUEUE_ORDER, sequence);
    }

    static byte[] largeResult(long number) {
        return numbered(LARGE_RESULT, number);
    }

    static byte[] automaticCompaction() {
        return new byte[] {AUTOMATIC_COMPACTION};
    }

    static byte[] emptyStart() {
        return new byte[] {EMPTY_START};
    }

    static byte[] countedKey(byte[] key) {
        return ByteBuffer.allocate(1 + key.length).put(COUNTED_KEY).put(key).array();
    }

    static byte[] folderUsage(byte[] principal) {
        return ByteBuffer.allocate(1 + principal.length).put(FOLDER_USAGE).put(principal).array();
    }

    static byte[] checkpointTime() {
        return new byte[] {CHECKPOINT_TIME};
    }

    static byte[] migration() {
        return new byte[] {MIGRATION};
    }

    static byte[] migratedPart(long number) {
        return numbered(MIGRATED_PART, number);
    }

    static byte[] lease(long id) {
        return numbered(LEASE, id);
    }

    /** The key prefix of a lease's attachments. */
    static byte[] attachments(long lease) {
        return numbered(ATTACHMENT, lease);
    }

    static byte[] attachment(long lease, byte kind, byte[] what) {
        return ByteBuffer.allocate(2 + Long.BYTES + what.length)
                .put(ATTACHMENT)
                .putLong(lease)
                .put(kind)
                .put(what)
                .array();
    }

    static byte attachmentKind(byte[] row) {
        if (row.length < 2 + Long.BYTES) {
            throw StoreException.damaged("an attachment's row key has an invalid length of " + row.length + " bytes");
        }
        return row[1 + Long.BYTES];
    }

    /** The attached user key, or the attached ticket's row key without its type byte. */
    static byte[] attached(byte[] row) {
        return Arrays.copyOfRange(row, 2 + Long.BYTES, row.length);
    }

    static byte[] lock(LockName lock) {
        return ByteBuffer.allocate(2 + lock.name().length)
                .put(LOCK)
                .put(lock.space())
                .put(lock.name())
                .array();
    }

    /** Extracts the name from a lock's row key. */
    static byte[] lockName(byte[] row) {
        return Arrays.copyOfRange(row, 2, row.length);
    }

    /** The key prefix of a lock's tickets. */
    static byte[] tickets(LockName lock) {
        return named(TICKET, lock, NONE);
    }

    static byte[] ticket(LockName lock, long token) {
        return named(TICKET, lock, KeyLayout.number(token));
    }

    /** Reads the number at the end of a row key. */
    static long lastNumber(byte[] row) {
        return ByteBuffer.wrap(row).getLong(row.length - Long.BYTES);
    }

    /** Extracts the lock from a ticket's row key without its type byte. */
    static LockName lockOf(byte[] ticket) {
        return new LockName(ticket[0], KeyLayout.keyOf(Arrays.copyOfRange(ticket, 1, ticket.length)));
    }

    static byte[] owner(LockName lock, byte[] owner) {
        return named(OWNER, lock, owner);
    }

    private static byte[] named(byte kind, LockName lock, byte[] rest) {
        byte[] name = KeyLayout.terminated(lock.name(), 0);
        return ByteBuffer.allocate(2 + name.length + rest.length)
                .put(kind)
                .put(lock.space())
                .put(name)
                .put(rest)
                .array();
    }

    /** The row key of a role or principal. An empty name gives the prefix of all such rows. */
    static byte[] auth(byte kind, String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + bytes.length).put(kind).put(bytes).array();
    }

    static String authName(byte[] row) {
        return new String(row, 1, row.length - 1, StandardCharsets.UTF_8);
    }

    private static byte[] numbered(byte kind, long number) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(number).array();
    }
}
