package io.canvass.kv.tools.keys.folder;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.canvass.client.Auth;
import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Entry;
import io.canvass.client.Page;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.store.model.ShedLockKeys;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.core.Bytes;

/**
 * The keys under a prefix at one revision.
 *
 * @param hidden the hidden names that are managed too
 * @param managed the keys that push and pull work on
 * @param spared leased and hidden keys, ShedLock's, and the empty keys that Consul uses as folders
 */
record StoredFiles(String prefix, List<String> hidden, long revision, List<Entry> managed, List<Entry> spared) {
    /** A transaction can compare no larger range. */
    static final int MAX_FILES = 10_000;
    static final int MAX_BYTES = 64 << 20;
    static final String LIMITS = "10,000 files or 64 MiB";

    /** Adds the slash, so that {@code app} does not select {@code apple}. */
    static String prefix(String argument) {
        // An unset shell variable must not select the whole store.
        Problems.requireUsage(!argument.isEmpty(), "PREFIX is empty.");
        Problems.requireUsage(!(argument + "/").startsWith(FolderKeys.PREFIX), FolderKeys.PREFIX + " is reserved.");
        return argument + (argument.endsWith("/") ? "" : "/");
    }

    /** @throws ToolException if the prefix exceeds the limits */
    static StoredFiles read(CanvassClient client, String prefix, List<String> hidden) {
        List<Entry> managed = new ArrayList<>();
        List<Entry> spared = new ArrayList<>();
        long bytes = 0;
        for (Page page = page(client, prefix, Optional.empty()); ; page = page(client, prefix, page.next())) {
            for (Entry entry : page.entries()) {
                (isSpared(prefix, hidden, entry) ? spared : managed).add(entry);
                bytes += entry.size();
            }
            if (managed.size() + spared.size() > MAX_FILES || bytes > MAX_BYTES) {
                throw new ToolException(ExitStatus.REFUSED, Printable.key(prefix) + " has more than " + LIMITS
                        + ". Nothing was changed. Use a longer prefix.");
            }
            if (page.next().isEmpty()) {
                return new StoredFiles(prefix, hidden, page.revision(), managed, spared);
            }
        }
    }

    /** Checks the token's rights instead of trying a read, because a refused read would be audited. */
    static boolean mayRead(CanvassClient client, String prefix) {
        return may(client, Auth.Right::reads, prefix);
    }

    static boolean mayWrite(CanvassClient client, String prefix) {
        return may(client, right -> right.name().equals("write"), prefix);
    }

    private static boolean may(CanvassClient client, Predicate<Auth.Right> kind, String prefix) {
        return client.admin().whoAmI().rights().stream().anyMatch(right -> right.name().equals("admin")
                || (kind.test(right) && right.prefix().filter(prefix::startsWith).isPresent()));
    }

    static Page page(CanvassClient client, String prefix, Optional<String> cursor) {
        try {
            return client.async().page(prefix, cursor).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof CanvassException reason ? reason : e;
        }
    }

    private static boolean isSpared(String prefix, List<String> hidden, Entry entry) {
        String key = entry.key();
        String name = key.substring(prefix.length());
        return entry.lease().isPresent()
                || shedLockFolder(key).isPresent()
                || ShedLockKeys.isLock(entry.keyBytes(), entry.value())
                || (key.endsWith("/") && entry.size() == 0)
                || (FileNames.isHidden(name, hidden) && FileNames.problem(prefix, name).isEmpty());
    }

    /** The key up to the end of {@code shedlock/}, if it is in such a folder. */
    static Optional<String> shedLockFolder(String key) {
        int start = ("/" + key).indexOf("/" + ShedLockKeys.FOLDER);
        return start < 0 ? Optional.empty() : Optional.of(key.substring(0, start + ShedLockKeys.FOLDER.length()));
    }

    /** Equal for two reads if no managed key was written or deleted between them. */
    Map<Bytes, Long> revisions() {
        return managed.stream().collect(Collectors.toMap(entry -> Bytes.wrap(entry.keyBytes()), Entry::revision));
    }

    /** The values of the managed keys. */
    Map<Bytes, Bytes> contents() {
        return managed.stream()
                .collect(Collectors.toMap(entry -> Bytes.wrap(entry.keyBytes()), entry -> Bytes.wrap(entry.value())));
    }

    /** @throws ToolException if a managed key cannot be a file */
    NavigableMap<String, Bytes> files() {
        Problems problems = new Problems();
        NavigableMap<String, Bytes> files = new TreeMap<>();
        for (Entry entry : managed) {
            String name = entry.key().substring(prefix.length());
            Optional<String> problem = Printable.utf8(entry.keyBytes()).isEmpty()
                    ? Optional.of("the key is not UTF-8")
                    : FileNames.problem(prefix, name).or(() -> FileNames.parents(name).stream()
                            .filter(files::containsKey)
                            .findFirst()
                            .map(parent -> Printable.key(prefix + parent) + " cannot be both a file and its folder"));
            problem.ifPresentOrElse(
                    text -> problems.add(Printable.key(entry.keyBytes()) + ": " + text),
                    () -> files.put(name, Bytes.wrap(entry.value())));
        }
        problems.requireNone("These keys cannot be files, so nothing was written. Rename or delete them.");
        return files;
    }
}
