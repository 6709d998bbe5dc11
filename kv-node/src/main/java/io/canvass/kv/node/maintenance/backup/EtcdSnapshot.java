package io.canvass.kv.node.maintenance.backup;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.node.support.tasks.Progress;
import io.canvass.kv.store.CopyReader;
import io.canvass.kv.store.CopyReader.Visitor;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.raft.core.Bytes;
import org.springframework.util.FileSystemUtils;

/**
 * Writes a copy of the state as an etcd snapshot: a bbolt database, followed by its SHA-256. It is the database of an etcd that has
 * just compacted its newest revision, and has no members and no users. Not thread-safe.
 */
public final class EtcdSnapshot {
    /** What an operator must know about each such snapshot. */
    public static final String LEFT_OUT = "It has no users or roles, so the restored etcd has authentication off. It also lacks the"
            + " history, and the locks and elections of /v1.";

    /** The number of steps that {@link #convert} reports. */
    public static final int STEPS = SnapshotCheck.STEPS + 3;

    private static final int STAMP_BYTES = 2 * Long.BYTES + 1;
    private static final int LEASE_ID_FIELD = 1;
    private static final int LEASE_TTL_FIELD = 2;

    private final CopyReader state;
    private final MessageDigest digest = SnapshotFormat.sha256();
    private long sequence;
    private long lastRevision;
    private long remainingBytes;

    /** Receives the file in parts, and may block. */
    @FunctionalInterface
    public interface Sink {
        /** @param remainingBytes the rest of the database after this part. The last part is the digest, which does not count */
        void write(long revision, byte[] part, long remainingBytes) throws IOException, InterruptedException;
    }

    /** Is called before each piece of work. It may block, and its exception ends the work. */
    interface Pace {
        /** @param scratchBytes the size of the temporary file so far */
        void await(int bytes, long scratchBytes) throws IOException, InterruptedException;
    }

    private EtcdSnapshot(CopyReader state) {
        this.state = state;
    }

    /**
     * Verifies a backup, and writes its state.
     *
     * @param scratch an empty directory with space for the backup, which the caller deletes afterwards
     */
    public static SnapshotHeader convert(InputStream backup, Path scratch, OutputStream out, Progress progress)
            throws IOException, InterruptedException, InvalidSnapshotException, SnapshotTooLargeException {
        Path copy = scratch.resolve("state");
        SnapshotHeader header = new SnapshotCheck(copy, progress).extract(backup, Long.MAX_VALUE).header();
        // The result needs space too, and is usually on the same disk.
        long roomBytes = Files.getFileStore(scratch).getUsableSpace() / 2 - header.totalBytes();
        write(copy, scratch, roomBytes, (_, _) -> {}, (_, part, _) -> out.write(part), progress);
        return header;
    }

    /** @param roomBytes see {@link CopyReader#sort} */
    static void write(Path copy, Path scratch, long roomBytes, Pace pace, Sink sink, Progress progress)
            throws IOException, InterruptedException {
        // Only its owner can read a temporary directory.
        Path sorted = Files.createTempDirectory(Files.createDirectories(scratch), "keys");
        try {
            CopyReader.read(copy, sorted.resolve("rows"), state -> new EtcdSnapshot(state)
                    .write(roomBytes, bytes -> pace.await(bytes, state.scratchBytes()), sink, progress));
        } finally {
            FileSystemUtils.deleteRecursively(sorted);
        }
    }

    /**
     * The first pages point to the last one. So the database is built twice, which needs neither memory nor disk for
     * all of it. The first time, zeros stand for the keys and values.
     */
    private void write(long roomBytes, Visitor<Integer> pace, Sink sink, Progress progress)
            throws IOException, InterruptedException {
        CopyReader.Sorted keys = state.sort(roomBytes, pace, entry -> row(entry).toByteArray(),
                sorted -> progress.report("Sorting", sorted, state.keyCount()));
        BoltWriter trial = new BoltWriter(_ -> {
            pace.visit(0);
            progress.report("Measuring", sequence, state.keyCount());
        });
        byte[] start = fill(trial, file -> keys.blankRows((revision, row) -> file.put(nextStamp(revision), row)));
        remainingBytes = trial.bytes();
        Visitor<byte[]> send = part -> {
            pace.visit(part.length);
            digest.update(part);
            remainingBytes -= part.length;
            sink.write(state.revision(), part, remainingBytes);
            progress.report("Writing", trial.bytes() - remainingBytes, trial.bytes());
        };
        send.visit(start);
        fill(new BoltWriter(send), file -> keys.rows((revision, row) -> file.put(nextStamp(revision), row)));
        sink.write(state.revision(), digest.digest(), 0);
    }

    private byte[] fill(BoltWriter file, Visitor<BoltWriter> putKeys) throws IOException, InterruptedException {
        for (String empty : List.of("alarm", "auth", "authRoles", "authUsers", "cluster")) {
            file.endBucket(empty);
        }
        sequence = 0;
        lastRevision = 0;
        putKeys.visit(file);
        // etcd lets a watch start at the compacted revision, and that watch must not miss a deletion.
        state.lastDeletions(key -> file.put(tombstone(nextStamp(state.revision())), named(key).build().toByteArray()));
        if (lastRevision < state.revision()) {
            // etcdutl takes the revision from the last row. No client can write or watch the empty key.
            file.put(tombstone(nextStamp(state.revision())), named(Bytes.EMPTY).build().toByteArray());
        }
        file.endBucket("key");
        state.leases(lease -> file.put(ByteBuffer.allocate(Long.BYTES).putLong(lease.getId()).array(), row(lease)));
        file.endBucket("lease");
        file.endBucket("members");
        file.endBucket("members_removed");
        // etcd continues from this revision, even if no key has it.
        for (String name : List.of("finishedCompactRev", "scheduledCompactRev")) {
            file.put(name.getBytes(StandardCharsets.US_ASCII), stamp(state.revision(), 0));
        }
        file.endBucket("meta");
        return file.finish();
    }

    private byte[] nextStamp(long revision) {
        lastRevision = revision;
        return stamp(revision, sequence++);
    }

    private static byte[] stamp(long revision, long sequence) {
        return ByteBuffer.allocate(STAMP_BYTES).putLong(revision).put((byte) '_').putLong(sequence).array();
    }

    private static byte[] tombstone(byte[] stamp) {
        return ByteBuffer.allocate(STAMP_BYTES + 1).put(stamp).put((byte) 't').array();
    }

    private static KeyValue.Builder named(Bytes key) {
        return KeyValue.newBuilder().setKey(UnsafeByteOperations.unsafeWrap(key.array()));
    }

    private static KeyValue row(StoredValue entry) {
        return named(entry.key())
                .setValue(UnsafeByteOperations.unsafeWrap(entry.value().array()))
                .setCreateRevision(entry.createRevision())
                .setModRevision(entry.modRevision())
                .setVersion(entry.version())
                .setLease(entry.lease())
                .build();
    }

    /** A lease that is ending gets the shortest TTL, so that etcd deletes the rest of its keys. */
    private static byte[] row(LeaseInfo lease) throws IOException {
        ByteArrayOutputStream row = new ByteArrayOutputStream();
        CodedOutputStream fields = CodedOutputStream.newInstance(row, 0);
        fields.writeInt64(LEASE_ID_FIELD, lease.getId());
        fields.writeInt64(LEASE_TTL_FIELD, lease.getEnding() ? 1 : Math.ceilDiv(lease.getTtlMillis(), 1000));
        fields.flush();
        return row.toByteArray();
    }
}
