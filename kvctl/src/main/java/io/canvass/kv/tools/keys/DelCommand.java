package io.canvass.kv.tools.keys;

import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.DeniedException;
import io.canvass.client.Entry;
import io.canvass.client.KeyRange;
import io.canvass.client.ReadOption;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.store.model.ShedLockKeys;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.core.Bytes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl del}. */
@Command(name = "del", description = "Delete a key. Exit status 1 if it does not exist.")
public final class DelCommand extends StoreCommand {
    private static final int MAX_KEYS_IN_ONE_STEP = 10_000;
    private static final int MAX_URL_KEY_BYTES = 1024;

    @Parameters(paramLabel = "KEY")
    private String key = "";

    @Option(names = "--prefix", description = "Delete all keys that begin with KEY.")
    private boolean prefix;

    @Option(names = "--in-steps", description = "With --prefix, allow more than 10,000 keys. They are deleted in several revisions.")
    private boolean inSteps;

    @Option(names = "--include-leased",
            description = "With --prefix, allow leased keys and ShedLock's locks among other keys.")
    private boolean includeLeased;

    @Option(names = "--json", description = ClusterOptions.WithJson.DESCRIPTION)
    private boolean json;

    @Override
    void check() {
        if (key.isEmpty()) {
            throw new ToolException(ExitStatus.USAGE, "KEY is empty.");
        }
        if (inSteps && !prefix) {
            throw new ToolException(ExitStatus.USAGE, "--in-steps needs --prefix.");
        }
    }

    @Override
    int run(CanvassClient client) {
        long deleted = prefix ? deletePrefix(client, key) : count(client.delete(key));
        print(json ? JsonOutput.text(Map.of("deleted", deleted)) : "deleted " + deleted);
        return deleted > 0 ? ExitStatus.DONE : ExitStatus.REFUSED;
    }

    private long deletePrefix(CanvassClient client, String text) {
        if (!includeLeased) {
            requireNoLockAmongData(client, text);
        }
        return inSteps ? client.deleteInSteps(KeyRange.prefix(text)) : client.deletePrefix(text);
    }

    /**
     * Refuses a prefix that mixes locks or leased keys with other data. If it has no other data, the user means to
     * delete them. A lock that is taken after this check is missed.
     */
    private void requireNoLockAmongData(CanvassClient client, String text) {
        Optional<Entry> lock = Optional.empty();
        boolean data = false;
        try (Stream<Entry> entries = client.list(KeyRange.prefix(text), ReadOption.keysOnly())) {
            Iterator<Entry> rest = entries.limit(inSteps ? Long.MAX_VALUE : MAX_KEYS_IN_ONE_STEP).iterator();
            while (rest.hasNext() && (lock.isEmpty() || !data)) {
                Entry entry = rest.next();
                // A push's copy or a report has a lease, but is no lock.
                if ((entry.lease().isPresent() && FolderKeys.kindOf(Bytes.wrap(entry.keyBytes())).isEmpty())
                        || isShedLock(client, entry)) {
                    lock = Optional.of(entry);
                } else {
                    data = true;
                }
            }
        } catch (DeniedException _) {
            // Skip the check, because a delete needs only the right to write.
            return;
        }
        if (lock.isPresent() && data) {
            throw new ToolException(ExitStatus.REFUSED, Printable.key(lock.get().keyBytes()) + " has a lease or belongs"
                    + " to ShedLock, so deleting it could free the lock of a running program. Nothing was deleted. Use"
                    + " a longer prefix, or add --include-leased.");
        }
    }

    private static boolean isShedLock(CanvassClient client, Entry listed) {
        byte[] key = listed.keyBytes();
        // A key that a URL cannot hold is no lock, because the starter could not read it.
        return listed.key().contains(ShedLockKeys.FOLDER) && key.length <= MAX_URL_KEY_BYTES
                && client.get(key).filter(entry -> ShedLockKeys.isLock(key, entry.value())).isPresent();
    }

    private static int count(boolean existed) {
        return existed ? 1 : 0;
    }
}
