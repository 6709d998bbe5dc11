package io.canvass.raft.storage;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a RocksDB manifest (its list of database files) before RocksDB reads it. A manifest uses the WAL format, so a
 * corrupt record length looks like an incomplete last record. A corrupt record type makes RocksDB loop forever.
 *
 * <p>A power cut can leave the last append with its full length, but without some of its sectors. RocksDB refuses such a
 * torn end. It deletes files only after the append is synced, so the database is complete without it.
 */
public final class RocksManifest {
    private static final String CURRENT = "CURRENT";
    private static final Pattern NAME = Pattern.compile("MANIFEST-\\d+");
    private static final int MAX_NAME_BYTES = 64;
    /** Far more than one append, which describes the files of a flush or compaction. */
    private static final int MAX_TORN_BYTES = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(RocksManifest.class);

    private enum Condition {
        ACCEPTED,
        TORN,
        DAMAGED
    }

    private final Path path;
    private final Condition condition;
    /** Where the first invalid fragment begins, unless the manifest is accepted. */
    private final long end;

    private RocksManifest(Path path, Condition condition, long end) {
        this.path = path;
        this.condition = condition;
        this.end = end;
    }

    /** Like {@link #damage}, but also empty if the manifest cannot be read. */
    public static Optional<String> damageIn(Path database) {
        try {
            return read(database).damage();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Reads the current manifest and changes nothing. A missing manifest is accepted, because RocksDB reports it. */
    public static RocksManifest read(Path database) throws IOException {
        Path current = database.resolve(CURRENT);
        if (!Files.notExists(current)) {
            try (InputStream in = new FileInputStream(current.toFile())) {
                String name = new String(in.readNBytes(MAX_NAME_BYTES), StandardCharsets.ISO_8859_1).strip();
                if (NAME.matcher(name).matches() && !Files.notExists(database.resolve(name))) {
                    return readFile(database.resolve(name));
                }
            }
        }
        return new RocksManifest(current, Condition.ACCEPTED, 0);
    }

    private static RocksManifest readFile(Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            for (long begin = 0; begin < file.length(); begin += WalBlock.MAX_BYTES) {
                WalBlock block = WalBlock.read(file, begin);
                int at = 0;
                while (block.isValid(at)) {
                    at = block.end(at);
                }
                if (block.hasHeader(at)) {
                    return new RocksManifest(path, judge(file, begin, block, at), begin + at);
                }
            }
            return new RocksManifest(path, Condition.ACCEPTED, 0);
        }
    }

    private static Condition judge(RandomAccessFile file, long begin, WalBlock block, int at) throws IOException {
        // One append can hold several records, so valid ones may follow a sector that was never written.
        if (block.hasFlippedBit(at)
                || file.length() - begin - at > MAX_TORN_BYTES
                || (!block.hasBlankSector(at) && isFollowed(file, begin, at))) {
            return Condition.DAMAGED;
        }
        // RocksDB drops a short last record itself. An append of a running process looks the same, and must not be cut.
        boolean isShort = block.hasKnownType(at) && block.size() < WalBlock.MAX_BYTES && block.end(at) > block.size();
        return isShort ? Condition.ACCEPTED : Condition.TORN;
    }

    private static boolean isFollowed(RandomAccessFile file, long firstBlock, int invalid) throws IOException {
        for (long begin = firstBlock; begin < file.length(); begin += WalBlock.MAX_BYTES) {
            WalBlock block = WalBlock.read(file, begin);
            for (int at = begin == firstBlock ? invalid + 1 : 0; block.hasHeader(at); at++) {
                if (block.isValid(at) && block.part(at).begins()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Describes the corruption as a phrase for an error message. Empty if the manifest is intact or its end may be torn. */
    public Optional<String> damage() {
        return condition == Condition.DAMAGED ? Optional.of(describe()) : Optional.empty();
    }

    /** Like {@link #damage}, for a copy of a database. A copy is synced before it is used, so a torn end is damage too. */
    public Optional<String> damageOfCopy() {
        return condition == Condition.ACCEPTED ? Optional.empty() : Optional.of(describe());
    }

    private String describe() {
        return "damage at byte " + end + " of " + path.getFileName() + ", RocksDB's list of database files";
    }

    /**
     * Removes a torn end, if there is one. Damage can look the same, so the caller must check that the database is still
     * complete, without opening it for writing, and then call {@link Cut#keep}.
     */
    public Cut cutTornEnd() throws IOException {
        if (condition != Condition.TORN) {
            return new Cut(new byte[0]);
        }
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            byte[] removed = new byte[Math.toIntExact(file.length() - end)];
            file.seek(end);
            file.readFully(removed);
            file.setLength(end);
            file.getFD().sync();
            return new Cut(removed);
        }
    }

    /** A removed end. Closing puts it back unless {@link #keep} was called, so that a refused manifest stays as it was. */
    public final class Cut implements AutoCloseable {
        private final byte[] removed;
        private boolean kept;

        private Cut(byte[] removed) {
            this.removed = removed;
        }

        /** Whether nothing was removed. */
        public boolean isEmpty() {
            return removed.length == 0;
        }

        /** Makes the cut final. */
        public void keep() {
            kept = true;
            if (!isEmpty()) {
                LOG.info("Removed an unfinished write from the end of {}; the file now ends at byte {}", path, end);
            }
        }

        @Override
        public void close() throws IOException {
            if (!kept && !isEmpty()) {
                try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                    file.seek(end);
                    file.write(removed);
                    file.getFD().sync();
                }
            }
        }
    }
}
