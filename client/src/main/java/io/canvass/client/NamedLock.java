package io.canvass.client;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * A held lock or election in a list.
 *
 * @param name as UTF-8 text; invalid bytes are replaced
 * @param state the holder and the first ten waiters
 * @param waiters the number of all waiters
 */
public record NamedLock(String name, LockState state, long waiters) {
    static NamedLock of(JsonObject json) {
        return new NamedLock(
                new String(Entry.bytes(json, "name", Base64.getUrlDecoder()), StandardCharsets.UTF_8), LockState.of(json), json.number("waiters"));
    }
}
