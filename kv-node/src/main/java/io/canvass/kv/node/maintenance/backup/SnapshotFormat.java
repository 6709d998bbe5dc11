package io.canvass.kv.node.maintenance.backup;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * The backup file format, version {@value #VERSION}. Numbers are big-endian. A string is a 2-byte length followed by
 * UTF-8. Any change requires a new version, and old versions must stay readable.
 *
 * <table>
 *   <caption>Fields, in order</caption>
 *   <tr><th>bytes</th><th>content</th></tr>
 *   <tr><td>8</td><td>{@code 89 43 56 53 4e 41 50 0a} ("CVSNAP" between a non-ASCII byte and a newline, which reveal a
 *       text-mode transfer)</td></tr>
 *   <tr><td>4</td><td>the format version</td></tr>
 *   <tr><td>4</td><td>the header length</td></tr>
 *   <tr><td>n</td><td>the header: cluster ID (16); creation time in milliseconds since 1970 (8); index (8) and epoch
 *       (8) of the last applied entry; revision (8); compact revision (8); key count (8); node ID (string);
 *       configuration length (4) and the configuration as encoded in the log; file count (4); path (string) and size
 *       (8) of each file</td></tr>
 *   <tr><td>32</td><td>SHA-256 of all preceding bytes</td></tr>
 *   <tr><td>…</td><td>each file's content, followed by its SHA-256 (32)</td></tr>
 *   <tr><td>32</td><td>SHA-256 of all preceding bytes</td></tr>
 * </table>
 *
 * <p>Each file's digest follows its content, so a snapshot is written in one pass over the files. The digest at its
 * end lets a client check a download that has no digest in its headers.
 */
public final class SnapshotFormat {
    public static final int VERSION = 1;

    static final int DIGEST_BYTES = 32;
    /** Large enough for the maximum number of members and files. */
    static final int MAX_HEADER_BYTES = 16 << 20;

    private static final byte[] MAGIC = {(byte) 0x89, 'C', 'V', 'S', 'N', 'A', 'P', '\n'};

    private SnapshotFormat() {}

    static byte[] magic() {
        return MAGIC.clone();
    }

    /**
     * Whether a transfer removed or changed line endings, as shown by the newline in the magic number.
     *
     * @param start the first bytes of the snapshot
     */
    public static boolean hasLostLineEnds(byte[] start) {
        int last = MAGIC.length - 1;
        return start.length > last
                && start[last] != MAGIC[last]
                && Arrays.equals(start, 0, last, MAGIC, 0, last);
    }

    /** The digest of the bytes so far. More bytes may follow. */
    static byte[] soFar(MessageDigest digest) {
        try {
            return ((MessageDigest) digest.clone()).digest();
        } catch (CloneNotSupportedException e) {
            throw new AssertionError("The SHA-256 digest cannot be cloned", e);
        }
    }

    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("SHA-256 is not available", e);
        }
    }
}
