package io.canvass.client;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/**
 * The disk space that the keys with a prefix take on the node that answered.
 *
 * @param revision the store revision at which the keys were counted
 * @param bytes an estimate, history included
 * @param folders largest first
 * @param more whether the limit left smaller folders out
 * @param partial whether there were too many keys or folders to search them all, so that small folders may be missing
 */
public record DiskUsage(long revision, long keys, long bytes, List<Folder> folders, boolean more, boolean partial) {
    /**
     * Both numbers include the folders below this one.
     *
     * @param name with the prefix and the last separator, as UTF-8 text; invalid bytes are replaced
     */
    public record Folder(String name, long keys, long bytes) {
        static Folder of(JsonObject json) {
            String name = new String(Entry.bytes(json, "folder", Base64.getUrlDecoder()), StandardCharsets.UTF_8);
            return new Folder(name, json.number("keys"), json.number("bytes"));
        }
    }

    static DiskUsage of(JsonObject json) {
        return new DiskUsage(json.number("revision"), json.number("keys"), json.number("bytes"),
                json.objects("folders").stream().map(Folder::of).toList(), json.isTrue("more"), json.isTrue("partial"));
    }
}
