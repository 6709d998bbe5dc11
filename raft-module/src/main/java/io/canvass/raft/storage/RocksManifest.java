package io.canvass.raft.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Checks a RocksDB manifest (its list of database files) before RocksDB reads it. A manifest uses the WAL format, so a
 * corrupt record length looks like an incomplete last record. A corrupt record type makes RocksDB loop forever.
 */
public final class RocksManifest {
    private static final String CURRENT = "CURRENT";
    private static final Pattern NAME = Pattern.compile("MANIFEST-\\d+");

    private RocksManifest() {}

    /**
     * Describes the corruption as a phrase for an error message. Returns empty if the manifest is intact or ends in an
     * incomplete record. Also returns empty if it is missing or unreadable, which RocksDB reports itself.
     */
    public static Optional<String> damageIn(Path database) {
        try {
            Path current = database.resolve(CURRENT);
            String name = Files.exists(current) ? Files.readString(current, StandardCharsets.ISO_8859_1).strip() : "";
            return NAME.matcher(name).matches() ? damageOf(database.resolve(name)) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Optional<String> damageOf(Path manifest) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(manifest.toFile(), "r")) {
            for (long begin = 0; begin < file.length(); begin += WalBlock.MAX_BYTES) {
                WalBlock block = WalBlock.read(file, begin);
                int at = 0;
                while (block.isValid(at)) {
                    at = block.end(at);
                }
                if (block.hasHeader(at)
                        && (block.isOneBitFromValid(at) || !block.hasKnownType(at))
                        && !isZeroFrom(file, begin + at)) {
                    return Optional.of("damage at byte " + (begin + at) + " of " + manifest.getFileName()
                            + ", RocksDB's list of database files");
                }
            }
            return Optional.empty();
        }
    }

    /** After a crash, an incomplete write may read as zeros, which RocksDB skips. */
    private static boolean isZeroFrom(RandomAccessFile file, long from) throws IOException {
        for (long at = from; at < file.length(); at += WalBlock.MAX_BYTES) {
            if (!WalBlock.read(file, at).isZero()) {
                return false;
            }
        }
        return true;
    }
}
