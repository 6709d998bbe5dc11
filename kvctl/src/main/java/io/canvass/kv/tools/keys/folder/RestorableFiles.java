package io.canvass.kv.tools.keys.folder;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import org.eclipse.jgit.dircache.DirCacheEntry;
import org.eclipse.jgit.lib.Constants;
import org.eclipse.jgit.lib.CoreConfig.EolStreamType;
import org.eclipse.jgit.lib.ObjectInserter;
import org.eclipse.jgit.util.io.EolStreamTypeUtil;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/** Finds the files that Git can restore, so that a pull may replace them. */
final class RestorableFiles {
    private RestorableFiles() {}

    /** The tracked files that are not modified. Empty outside a checkout, and if the checkout cannot be read. */
    static Set<String> in(Path folder) {
        Optional<Path> top = Checkout.topOf(folder);
        Set<String> names = new HashSet<>();
        try {
            if (top.isPresent()) {
                for (Map.Entry<String, DirCacheEntry> file : new Checkout(top.get()).index(folder).entrySet()) {
                    if (FileNames.problem("", file.getKey()).isEmpty()
                            && isUnmodified(FileNames.resolve(folder, file.getKey()), file.getValue())) {
                        names.add(file.getKey());
                    }
                }
            }
            return names;
        } catch (IOException | InvalidPathException _) {
            return Set.of();
        }
    }

    /**
     * Like Git, this trusts an unchanged size and time. If a filter has rewritten the file, its hash would not match.
     */
    private static boolean isUnmodified(Path file, DirCacheEntry entry) throws IOException {
        if (!entry.isMerged() || entry.isAssumeValid() || entry.isSkipWorkTree() || entry.isIntentToAdd()
                || !Files.isRegularFile(file, NOFOLLOW_LINKS) || !Files.isReadable(file)
                || Files.size(file) > StoredFiles.MAX_BYTES) {
            return false;
        }
        if (Files.size(file) == entry.getLength()
                && Files.getLastModifiedTime(file).toInstant().equals(entry.getLastModifiedInstant())) {
            return true;
        }
        byte[] content = Files.readAllBytes(file);
        return isBlob(entry, content) || isBlob(entry,
                EolStreamTypeUtil.wrapInputStream(new ByteArrayInputStream(content), EolStreamType.AUTO_LF)
                        .readAllBytes());
    }

    private static boolean isBlob(DirCacheEntry entry, byte[] content) {
        try (ObjectInserter hashes = new ObjectInserter.Formatter()) {
            return hashes.idFor(Constants.OBJ_BLOB, content).equals(entry.getObjectId());
        }
    }
}
