package io.canvass.kv.tools.keys.folder;

import java.util.List;
import java.util.stream.Stream;

import io.canvass.client.Entry;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.tools.cli.ApiJson;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a running instance has written about a folder. The Spring Boot starter's {@code Reporter} writes it.
 *
 * @param principal the writer, which is the only part that the node has checked. Empty without authentication
 * @param written the revision of the report's own key
 */
record Report(String instance, String principal, long written, JsonNode json) {
    static String prefix(String folder) {
        return FolderKeys.of(folder) + FolderKeys.INSTANCES;
    }

    /** A report that cannot be read stands for an instance that reads every file and never answers. */
    static JsonNode parse(String folder, byte[] value) {
        JsonNode json = ApiJson.object();
        try {
            json = JsonMapper.shared().readTree(value);
        } catch (JacksonException _) {
            // The same as an unknown format.
        }
        if (json.path("format").asInt(0) != 1) {
            ObjectNode unknown = ApiJson.object().put("problem", "This kvctl cannot read the report");
            unknown.putArray("reads").add(folder);
            json = unknown;
        }
        return json;
    }

    /** @param id the part of a report's key that names its writer */
    static String principal(String id) {
        return id.equals("-") ? "" : FolderKeys.unescape(id);
    }

    /** Differs between principals, so that none can answer for another's instance. */
    String name() {
        return instance + (principal.isEmpty() ? "" : " of " + principal);
    }

    static List<String> texts(JsonNode array) {
        return array.valueStream().map(text -> text.asString("")).toList();
    }

    String application() {
        return json.path("application").asString("");
    }

    String profiles() {
        return String.join(",", texts(json.path("profiles")));
    }

    /** Instances of one kind read the same files. */
    String kind() {
        return application() + (profiles().isEmpty() ? "" : " (" + profiles() + ")");
    }

    /** Whether the name is that of the application, alone or with a slash and one of its profiles. */
    boolean is(String name) {
        return name.equals(application())
                || texts(json.path("profiles")).stream().anyMatch(one -> name.equals(application() + "/" + one));
    }

    JsonNode answer() {
        return json.path("answer");
    }

    long revision() {
        return json.path("revision").asLong(0);
    }

    long refused() {
        return json.path("refusedRevision").asLong(0);
    }

    String problem() {
        return json.path("problem").asString("");
    }

    /** Only this tells an orderly stop from a crash or a hang, because the key is deleted in each case. */
    boolean isStopping() {
        return json.path("stopping").asBoolean(false);
    }

    boolean isStarting() {
        return json.path("starting").asBoolean(false);
    }

    boolean reads(String key) {
        return json.path(isStarting() ? "willRead" : "reads").valueStream().map(place -> place.asString(""))
                .anyMatch(place -> covers(place, key));
    }

    private static boolean covers(String place, String key) {
        return place.endsWith("/") ? key.startsWith(place) : key.equals(place);
    }

    /**
     * The revision that the instance must reach: the last change of a stored file that it reads. It sees no other
     * revisions.
     */
    long needed(StoredFiles stored) {
        long lastWrite = stored.managed().stream().filter(file -> reads(file.key())).mapToLong(Entry::revision).max()
                .orElse(1);
        return hasDeletedKey(stored) ? Math.max(lastWrite, revision() + 1) : lastWrite;
    }

    /**
     * A deletion leaves no revision to compare. It shows in the report, which counts more keys than the store has now.
     */
    private boolean hasDeletedKey(StoredFiles stored) {
        return Math.max(revision(), refused()) < stored.revision() && json.path("found").propertyStream()
                .anyMatch(found -> found.getValue().asLong(0) > Stream.concat(stored.managed().stream(),
                        stored.spared().stream()).filter(entry -> covers(found.getKey(), entry.key())).count());
    }

    enum State { CURRENT, BEHIND, REFUSED }

    State state(long needed) {
        if (revision() >= needed && refused() != revision()) {
            return State.CURRENT;
        }
        return refused() >= needed ? State.REFUSED : State.BEHIND;
    }
}
