package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.store.model.StoreException;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.raft.core.Bytes;
import org.rocksdb.RocksDBException;

/**
 * Limits the reports and proposals of each principal, in all folders together. Their writers may have no right to write
 * any other key. Records of pushes and copies of files do not count, because their writers can store as much in the
 * folder itself.
 *
 * <p>Each counted key has a row with its writer and size, so a key without such a row frees nothing.
 */
final class FolderUsage {
    private static final byte[] NOBODY = new byte[0];

    private final ApplyBatch batch;
    private byte[] writer = NOBODY;

    FolderUsage(ApplyBatch batch) {
        this.batch = batch;
    }

    /** Counts the following writes for this command's principal, but only if its rights come from the folders. */
    void writeAs(Command command) {
        writer = command.getAuthority().getFollowsFolders()
                ? command.getAuthority().getPrincipal().getBytes(StandardCharsets.UTF_8) : NOBODY;
    }

    /** The bytes that a put would add to the writer's usage; 0 if it does not grow. */
    long growth(byte[] key, int valueBytes) {
        if (!counts(key)) {
            return 0;
        }
        long before = batch.row(SystemLayout.countedKey(key)).filter(row -> Arrays.equals(writerIn(row), writer))
                .map(FolderUsage::bytesIn).orElse(0L);
        return Math.max(0, sizeOf(key, valueBytes) - before);
    }

    /**
     * Why a put with this value cannot be applied; empty if it can. An empty value may use a reserve, so that an
     * instance can still note that its report was refused.
     *
     * @param growth the total growth of the command's puts, up to and including this one
     */
    Optional<Refused> whyNot(long growth, int valueBytes) {
        if (growth == 0) {
            return Optional.empty();
        }
        long total = usedBy(writer) + growth;
        return total <= ApplyLimits.MAX_FOLDER_BYTES + (valueBytes == 0 ? ApplyLimits.RESERVED_FOLDER_BYTES : 0)
                ? Optional.empty()
                : Optional.of(CommandRefusals.bound(Refused.Reason.TOO_MANY_REPORTS, ApplyLimits.MAX_FOLDER_BYTES, total,
                        "The reports and proposals of the principal '" + new String(writer, StandardCharsets.UTF_8)
                                + "' would take more than " + (ApplyLimits.MAX_FOLDER_BYTES >> 20) + " MiB under "
                                + FolderKeys.PREFIX + "."));
    }

    void written(byte[] key, int valueBytes) throws RocksDBException {
        deleted(key);
        if (counts(key)) {
            long bytes = sizeOf(key, valueBytes);
            batch.putRow(SystemLayout.countedKey(key),
                    ByteBuffer.allocate(Long.BYTES + writer.length).putLong(bytes).put(writer).array());
            add(writer, bytes);
        }
    }

    void deleted(byte[] key) throws RocksDBException {
        Optional<byte[]> row =
                FolderKeys.contains(Bytes.wrap(key)) ? batch.row(SystemLayout.countedKey(key)) : Optional.empty();
        if (row.isPresent()) {
            batch.deleteRow(SystemLayout.countedKey(key));
            add(writerIn(row.get()), -bytesIn(row.get()));
        }
    }

    private boolean counts(byte[] key) {
        return writer.length > 0 && FolderKeys.kindOf(Bytes.wrap(key))
                .filter(kind -> !kind.equals(FolderKeys.PUSHES) && !kind.equals(FolderKeys.KEPT)).isPresent();
    }

    private static long sizeOf(byte[] key, int valueBytes) {
        return ApplyLimits.FOLDER_KEY_OVERHEAD_BYTES + key.length + valueBytes;
    }

    private long usedBy(byte[] principal) {
        return batch.row(SystemLayout.folderUsage(principal)).map(FolderUsage::bytesIn).orElse(0L);
    }

    private void add(byte[] principal, long bytes) throws RocksDBException {
        long total = usedBy(principal) + bytes;
        if (total == 0) {
            batch.deleteRow(SystemLayout.folderUsage(principal));
        } else {
            batch.putRow(SystemLayout.folderUsage(principal), KeyLayout.number(total));
        }
    }

    private static long bytesIn(byte[] row) {
        return ByteBuffer.wrap(intact(row)).getLong();
    }

    private static byte[] writerIn(byte[] row) {
        return Arrays.copyOfRange(intact(row), Long.BYTES, row.length);
    }

    private static byte[] intact(byte[] row) {
        if (row.length < Long.BYTES) {
            throw StoreException.damaged("a row of the reserved prefix has an invalid length of " + row.length + " bytes");
        }
        return row;
    }
}
