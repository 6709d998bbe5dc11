package io.canvass.kv.tools.keys.folder;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Condition;
import io.canvass.client.Entry;
import io.canvass.client.LeaseInfo;
import io.canvass.client.ReadOption;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.raft.core.Bytes;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Moves the kept files of format 1 into the reserved prefix. Build 238c4bf9 stored them beside the folder, in one
 * leased key for each push. Each such key becomes a {@linkplain Push#isPartial partial} record, whose copies expire
 * when the key would have.
 */
final class OldCopies {
    private OldCopies() {}

    /** Does nothing if the token may not read the old copies, because it then cannot have kept any. */
    static void move(CanvassClient client, String folder, KeptFiles kept, boolean dryRun, Consumer<String> notes) {
        String prefix = folder.substring(0, folder.length() - 1) + ".canvass-undo/";
        if (!StoredFiles.mayRead(client, prefix)) {
            return;
        }
        for (Entry old : client.list(prefix).filter(entry -> entry.lease().isPresent()).toList()) {
            String warning = "Warning: " + Printable.key(old.key()) + " is not moved to " + FolderKeys.PREFIX + ". ";
            try {
                // Only the owner of a lease can see its TTL, and the new copy must not outlive that.
                Optional<LeaseInfo> lease = dryRun ? Optional.empty() : old.lease().flatMap(client.admin()::lease);
                if (lease.isPresent()) {
                    move(client, folder, kept, old, lease.get().ttl());
                } else {
                    notes.accept(warning + "Run 'kvctl pushes' with the token that wrote it, or with an admin's.");
                }
            } catch (CanvassException | JacksonException | IllegalArgumentException e) {
                notes.accept(warning + (e instanceof CanvassException ? e.getMessage() : "No push has written it."));
            }
        }
    }

    private static void move(CanvassClient client, String folder, KeptFiles kept, Entry old, Duration ttl) {
        JsonNode json = JsonMapper.shared().readTree(old.value());
        long revision = json.path("revision").asLong(0);
        if (json.path("format").asInt(0) != 1 || revision == 0) {
            throw new IllegalArgumentException("unknown format");
        }
        Map<Bytes, Bytes> files = new HashMap<>();
        Map<Bytes, Long> revisions = new HashMap<>();
        for (JsonNode file : json.path("files")) {
            Bytes key = Bytes.wrap(ApiJson.bytes(file, "key"));
            files.put(key, Bytes.wrap(ApiJson.bytes(file, "value")));
            revisions.put(key, file.path("revision").asLong(Long.MAX_VALUE));
        }
        Bytes listing = KeptFiles.Listing.of(files, revisions).encoded();
        kept.keep(List.of(listing), files.values(), timeLeft(client, old, ttl));
        String record = ApiJson.object().put("format", 2).put("revision", revision).put("partial", true)
                .put(Push.BEFORE, KeptFiles.hash(listing)).toString();
        client.transaction().when(Condition.revision(old.key(), old.revision()))
                .put(Pushes.prefix(folder) + revision, record).delete(old.key()).commit();
    }

    private static Duration timeLeft(CanvassClient client, Entry old, Duration ttl) {
        Duration age = client.authoredHistory(old.key(), ReadOption.limit(1)).stream()
                .flatMap(version -> version.time().stream()).map(time -> Duration.between(time, Instant.now()))
                .findFirst().orElse(Duration.ZERO);
        return Duration.ofSeconds(Math.max(ttl.minus(age).toSeconds(), 60));
    }
}
