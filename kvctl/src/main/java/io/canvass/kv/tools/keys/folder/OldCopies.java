package io.canvass.kv.tools.keys.folder;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
 * Moves the kept files of format 1 into the reserved prefix. 238c4bf9 stored them beside the folder, in one leased key
 * for each push. Each becomes a {@linkplain Push#isPartial partial} record, whose copies end when that key would have.
 */
final class OldCopies {
    private OldCopies() {}

    /** A token that may not read them has kept none. */
    static void move(CanvassClient client, String folder, KeptFiles kept, Consumer<String> notes) {
        String prefix = folder.substring(0, folder.length() - 1) + ".canvass-undo/";
        if (!StoredFiles.mayRead(client, prefix)) {
            return;
        }
        for (Entry old : client.list(prefix).filter(entry -> entry.lease().isPresent()).toList()) {
            try {
                move(client, folder, kept, old, JsonMapper.shared().readTree(old.value()));
            } catch (CanvassException | JacksonException | IllegalArgumentException e) {
                notes.accept("Warning: " + Printable.key(old.key()) + " is not moved to " + FolderKeys.PREFIX + ". "
                        + (e instanceof CanvassException ? e.getMessage() : "No push has written it."));
            }
        }
    }

    private static void move(CanvassClient client, String folder, KeptFiles kept, Entry old, JsonNode json) {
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
        kept.keep(List.of(listing), files.values(), timeLeft(client, old));
        String record = ApiJson.object().put("format", 2).put("revision", revision).put("partial", true)
                .put(Push.BEFORE, KeptFiles.hash(listing)).toString();
        client.transaction().when(Condition.revision(old.key(), old.revision()))
                .put(Pushes.prefix(folder) + revision, record).delete(old.key()).commit();
    }

    /** Only the owner of a lease can see its time. */
    private static Duration timeLeft(CanvassClient client, Entry old) {
        Duration age = client.authoredHistory(old.key(), ReadOption.limit(1)).stream()
                .flatMap(version -> version.time().stream()).map(time -> Duration.between(time, Instant.now()))
                .findFirst().orElse(Duration.ZERO);
        Duration left = old.lease().flatMap(client.admin()::lease).map(LeaseInfo::ttl).orElse(Pushes.USUAL_KEEP)
                .minus(age);
        return Duration.ofSeconds(Math.max(left.toSeconds(), 60));
    }
}
