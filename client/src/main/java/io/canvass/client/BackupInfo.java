package io.canvass.client;

import java.time.Instant;

/**
 * What a valid backup contains.
 *
 * @param node the node that made it
 */
public record BackupInfo(String clusterId, String node, Instant createdAt, long revision, long keys, long bytes) {
    static BackupInfo of(JsonObject json) {
        return new BackupInfo(
                json.text("clusterId"),
                json.text("node"),
                Instant.parse(json.text("createdAt")),
                json.number("revision"),
                json.number("keys"),
                json.number("bytes"));
    }
}
