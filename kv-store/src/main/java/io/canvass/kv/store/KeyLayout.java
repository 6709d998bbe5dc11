package io.canvass.kv.store;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Authorship;
import io.canvass.raft.core.Bytes;

/**
 * The store's on-disk layout. Numbers are 8 bytes, big-endian, unless stated otherwise. Any change requires a new
 * format in {@link Formats}.
 *
 * <table>
 *   <caption>Column families</caption>
 *   <tr><th>family</th><th>key</th><th>value</th></tr>
 *   <tr><td>{@code default}</td><td colspan="2">system rows, see {@link SystemLayout}; empty in format 1</td></tr>
 *   <tr><td>{@code meta}</td><td>{@code format}</td><td>the format number</td></tr>
 *   <tr><td></td><td>{@code state}</td><td>the six numbers of {@link StoreState}, in order; during a migration, one more byte</td></tr>
 *   <tr><td></td><td>{@code system}</td><td>{@link SystemState}, from format 2; formats 3 and 6 add numbers</td></tr>
 *   <tr><td></td><td>{@code reclaimed}</td><td>the revision up to which compacted history is deleted; 0 if absent.
 *       Differs between replicas (format 2)</td></tr>
 *   <tr><td></td><td>{@code reclaim-base}</td><td>the end of the last complete {@link Reclaimer} step; 0 if absent.
 *       Differs between replicas (format 2)</td></tr>
 *   <tr><td></td><td>{@code deleted...}</td><td>see {@link DeletionSummary}. Differs between replicas (format 8)</td></tr>
 *   <tr><td>{@code index}</td><td>the user key, for existing keys only</td><td>{@link KeyState}: create revision, mod
 *       revision, version, lease</td></tr>
 *   <tr><td>{@code versions}</td><td>the user key, escaped and terminated, then the complement of the
 *       revision</td><td>the kind (1 byte); for {@link #PUT}, followed by create revision, version, lease and
 *       value. From format 10, {@link #AUTHORED_PUT} has an authorship before the value, and {@link #AUTHORED_DELETE}
 *       after the kind: the name's length (1 byte), the time, the name</td></tr>
 *   <tr><td>{@code changes}</td><td>the revision</td><td>for each change: kind (1 byte), length (4 bytes), user
 *       key</td></tr>
 * </table>
 *
 * <p>In {@code versions}, a zero byte is escaped as {@code 00 ff} and the key ends with {@code 00 01}. This preserves
 * key order and keeps each key's rows together, even if one key is a prefix of another. Complementing the revision
 * sorts the newest version first, so a single seek finds a key's version at any revision.
 */
final class KeyLayout {
    static final byte[] FORMAT_KEY = "format".getBytes(StandardCharsets.US_ASCII);
    static final byte[] STATE_KEY = "state".getBytes(StandardCharsets.US_ASCII);

    static final byte[] SYSTEM_KEY = "system".getBytes(StandardCharsets.US_ASCII);
    static final byte[] RECLAIMED_KEY = "reclaimed".getBytes(StandardCharsets.US_ASCII);
    static final byte[] RECLAIM_BASE_KEY = "reclaim-base".getBytes(StandardCharsets.US_ASCII);

    static final byte PUT = 1;
    static final byte DELETE = 2;
    /** Used only in {@code changes}. The key is the lock's space (1 byte) followed by its name. */
    static final byte LOCK = 3;

    /** Used only in {@code changes}, alone and with an empty key. A migration copied this revision's keys, but not its events. */
    static final byte UNKNOWN = 4;

    /** Used only in {@code versions}. */
    private static final byte AUTHORED_PUT = 5;

    /** Used only in {@code versions}. */
    private static final byte AUTHORED_DELETE = 6;

    /** The length of a put's kind and key state. */
    private static final int STATE_BYTES = 1 + 3 * Long.BYTES;

    /** The length of an authorship without its name. */
    private static final int AUTHORSHIP_BYTES = 1 + Long.BYTES;

    /** The first bytes of a record of {@code versions}, its <em>head</em>, contain everything but the value. */
    static final int HEAD_BYTES = STATE_BYTES + AUTHORSHIP_BYTES + ApplyLimits.MAX_LABEL_BYTES;

    private static final byte ESCAPED = 0x00;
    private static final byte ZERO = (byte) 0xff;
    private static final byte END = 0x01;
    private static final byte AFTER_END = 0x02;
    private static final int END_BYTES = 2;

    private KeyLayout() {}

    static byte[] number(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    static long number(byte[] row) {
        if (row.length != Long.BYTES) {
            throw StoreException.damaged("a stored number is " + row.length + " bytes long instead of "
                    + Long.BYTES);
        }
        return ByteBuffer.wrap(row).getLong();
    }

    /** The row of {@code versions} that holds what was written to {@code key} at {@code revision}. */
    static byte[] versionKey(byte[] key, long revision) {
        byte[] row = terminated(key, END, Long.BYTES);
        ByteBuffer.wrap(row).putLong(row.length - Long.BYTES, ~revision);
        return row;
    }

    /** A seek key that sorts just before all versions of {@code key}. */
    static byte[] versionsStart(byte[] key) {
        return terminated(key, END, 0);
    }

    /** A seek key that sorts just after all versions of {@code key}. */
    static byte[] versionsEnd(byte[] key) {
        return terminated(key, AFTER_END, 0);
    }

    /** A bound that sorts after the rows of all keys. */
    static byte[] beyondAllRows() {
        byte[] beyond = new byte[ApplyLimits.MAX_KEY_BYTES + 1];
        Arrays.fill(beyond, (byte) 0xff);
        return beyond;
    }

    /** The rows of {@code versions} for the keys in a span. */
    static KeySpan versionsOf(KeySpan keys) {
        return new KeySpan(
                Bytes.wrap(versionsStart(keys.start().array())), keys.end().map(end -> Bytes.wrap(versionsStart(end.array()))), 0);
    }

    /** The rows of {@code versions} for one key, from {@code revision} down to the oldest. */
    static KeySpan versionsUpTo(byte[] key, long revision) {
        return KeySpan.between(Bytes.wrap(versionKey(key, revision)), Bytes.wrap(versionsEnd(key)));
    }

    /** The rows of {@code changes} from one revision to another, inclusive. */
    static KeySpan changesBetween(long first, long last) {
        return KeySpan.between(Bytes.wrap(number(first)), Bytes.wrap(number(last + 1)));
    }

    /** Escapes and terminates the key, and appends {@code spare} free bytes. */
    static byte[] terminated(byte[] key, int spare) {
        return terminated(key, END, spare);
    }

    private static byte[] terminated(byte[] key, byte terminator, int spare) {
        int zeros = 0;
        for (byte each : key) {
            zeros += each == ESCAPED ? 1 : 0;
        }
        byte[] row = new byte[key.length + zeros + END_BYTES + spare];
        int at = 0;
        for (byte each : key) {
            row[at++] = each;
            if (each == ESCAPED) {
                row[at++] = ZERO;
            }
        }
        row[at++] = ESCAPED;
        row[at] = terminator;
        return row;
    }

    /** Extracts the user key from a {@code versions} row key. */
    static byte[] keyOf(byte[] row) {
        int end = row.length - Long.BYTES - END_BYTES;
        if (end < 0) {
            throw StoreException.damaged("a row key in the 'versions' column family has an invalid length of " + row.length
                    + " bytes");
        }
        byte[] key = new byte[end];
        int length = 0;
        for (int at = 0; at < end; at++) {
            key[length++] = row[at];
            at += row[at] == ESCAPED ? 1 : 0;
        }
        return length == end ? key : Arrays.copyOf(key, length);
    }

    /** Whether two {@code versions} rows belong to the same user key. */
    static boolean sameKey(byte[] oneRow, byte[] otherRow) {
        return Arrays.equals(oneRow, 0, oneRow.length - Long.BYTES, otherRow, 0, otherRow.length - Long.BYTES);
    }

    /** Extracts the revision from a {@code versions} row key. */
    static long revisionOf(byte[] row) {
        return ~ByteBuffer.wrap(row).getLong(row.length - Long.BYTES);
    }

    /** Encodes an authorship for {@link #putRecord} and {@link #deleteRecord}, which take no bytes for none. */
    static byte[] authorship(Authorship by) {
        byte[] name = by.getAuthorBytes().toByteArray();
        return ByteBuffer.allocate(AUTHORSHIP_BYTES + name.length)
                .put((byte) name.length)
                .putLong(by.getTimeMillis())
                .put(name)
                .array();
    }

    static byte[] putRecord(KeyState state, byte[] authorship, ByteString value) {
        byte[] record = new byte[STATE_BYTES + authorship.length + value.size()];
        ByteBuffer.wrap(record)
                .put(authorship.length == 0 ? PUT : AUTHORED_PUT)
                .putLong(state.createRevision())
                .putLong(state.version())
                .putLong(state.lease())
                .put(authorship);
        value.copyTo(record, record.length - value.size());
        return record;
    }

    static byte[] deleteRecord(byte[] authorship) {
        return ByteBuffer.allocate(1 + authorship.length)
                .put(authorship.length == 0 ? DELETE : AUTHORED_DELETE)
                .put(authorship)
                .array();
    }

    /** {@link #PUT} or {@link #DELETE}, for the first byte of a record of {@code versions}. */
    static byte kindOf(byte first) {
        return switch (first) {
            case AUTHORED_PUT -> PUT;
            case AUTHORED_DELETE -> DELETE;
            default -> first;
        };
    }

    /** Whether the head is that of an intact deletion record. */
    static boolean isDeletion(byte[] head, int recordBytes) {
        if (recordBytes <= 1 || recordBytes > HEAD_BYTES) {
            return recordBytes == 1 && head[0] == DELETE;
        }
        return head[0] == AUTHORED_DELETE && recordBytes == endOfAuthorship(head, 1);
    }

    private static int endOfAuthorship(byte[] head, int start) {
        return start + AUTHORSHIP_BYTES + Byte.toUnsignedInt(head[start]);
    }

    /** Decodes a record of {@code versions}; empty for a deletion. */
    static Optional<StoredValue> stored(Bytes key, long revision, byte[] record) {
        if (isDeletion(record, record.length)) {
            return Optional.empty();
        }
        int offset = valueOffset(record, record.length);
        if (offset < 0) {
            throw StoreException.damaged("the stored version of a key (length " + key.size() + " bytes) at revision "
                    + revision + " cannot be read");
        }
        ByteBuffer in = ByteBuffer.wrap(record, 1, record.length - 1);
        long createRevision = in.getLong();
        long version = in.getLong();
        long lease = in.getLong();
        Bytes value = Bytes.wrap(Arrays.copyOfRange(record, offset, record.length));
        return Optional.of(new StoredValue(key, value, createRevision, revision, version, lease));
    }

    /** Where the value begins; negative unless the head is that of an intact put record. */
    static int valueOffset(byte[] head, int recordBytes) {
        if (recordBytes >= STATE_BYTES && head[0] == PUT) {
            return STATE_BYTES;
        }
        int offset = recordBytes > STATE_BYTES && head[0] == AUTHORED_PUT ? endOfAuthorship(head, STATE_BYTES) : -1;
        return offset <= Math.min(recordBytes, HEAD_BYTES) ? offset : -1;
    }

    /** Decodes the head of a put record that is {@code recordBytes} long. */
    static KeyState stateOf(byte[] head, int recordBytes, long revision) {
        if (valueOffset(head, recordBytes) < 0) {
            throw StoreException.damaged("the stored version of a key at revision " + revision + " cannot be read");
        }
        ByteBuffer in = ByteBuffer.wrap(head, 1, STATE_BYTES - 1);
        return new KeyState(in.getLong(), revision, in.getLong(), in.getLong());
    }

    /** Decodes the head of an intact record. Returns the default instance if it has no authorship. */
    static Authorship authorshipOf(byte[] head) {
        if (head[0] != AUTHORED_PUT && head[0] != AUTHORED_DELETE) {
            return Authorship.getDefaultInstance();
        }
        int start = head[0] == AUTHORED_PUT ? STATE_BYTES : 1;
        int nameBytes = Byte.toUnsignedInt(head[start]);
        return Authorship.newBuilder()
                .setTimeMillis(ByteBuffer.wrap(head).getLong(start + 1))
                .setAuthor(new String(head, start + AUTHORSHIP_BYTES, nameBytes, StandardCharsets.UTF_8))
                .build();
    }

    /** Encodes one change. A row of {@code changes} is a concatenation of these. */
    static byte[] change(byte kind, byte[] key) {
        return ByteBuffer.allocate(1 + Integer.BYTES + key.length).put(kind).putInt(key.length).put(key).array();
    }

    static byte[] unknownChanges() {
        return change(UNKNOWN, new byte[0]);
    }

    /** One change in a {@code changes} row. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Changed(byte kind, byte[] key) {}

    static List<Changed> changed(byte[] row) {
        List<Changed> changes = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(row); in.hasRemaining(); ) {
            changes.add(nextChanged(in));
        }
        return changes;
    }

    /** Like {@link #nextChanged}, with only the beginning of the key. The row may end within that key. */
    static Changed nextBeginning(ByteBuffer row, int maxKeyBytes) {
        byte kind = row.get();
        int length = Math.clamp(row.getInt(), 0, row.remaining());
        byte[] key = new byte[Math.min(length, maxKeyBytes)];
        row.get(row.position(), key).position(row.position() + length);
        return new Changed(kind, key);
    }

    static Changed nextChanged(ByteBuffer row) {
        try {
            byte kind = row.get();
            byte[] key = new byte[row.getInt()];
            row.get(key);
            return new Changed(kind, key);
        } catch (BufferUnderflowException | NegativeArraySizeException e) {
            throw StoreException.damaged("a row in the 'changes' column family cannot be read");
        }
    }
}
