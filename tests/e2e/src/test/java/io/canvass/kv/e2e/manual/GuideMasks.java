package io.canvass.kv.e2e.manual;

import java.util.List;
import java.util.regex.Pattern;

/** Masks output that differs between runs, so that only its presence and format are compared. */
final class GuideMasks {
    private static final List<Pattern> MASKS = List.of(
            mask("(Kv-Request-Id: )[0-9A-Z]{26}\\b"),
            mask("(Kv-Cluster-Id: |\"clusterId\":\")[0-9a-f-]{36}"),
            mask("(Kv-Leader: kv-)[1-3]"),
            mask("(Kv-Epoch: )\\d+"),
            mask("(connected kv-[1-3] epoch )\\d+"),
            mask("(\"epoch\":)\\d+"),
            mask("(contact=)\\d+(?=ms)"),
            mask("(lag=)\\d+"),
            // Lease IDs are log indexes. They and the remaining TTLs depend on elections and timing.
            mask("(\"lease\": ?\")[0-9a-f]+(?=\")"),
            mask("(\"id\": ?\")[0-9a-f]+(?=\")"),
            mask("(/v1/leases/)[0-9a-f]+"),
            mask("(Kv-Lease: )[0-9a-f]+"),
            mask("(\"expiresInMs\":)(?:\\d+|null)"),
            // Cursors depend on the cluster ID.
            mask("(\"next\":\")[A-Za-z0-9_-]+"),
            mask("(cursor=)[A-Za-z0-9_-]+"));

    private GuideMasks() {}

    static String masked(String text) {
        String masked = text;
        for (Pattern mask : MASKS) {
            masked = mask.matcher(masked).replaceAll("$1~");
        }
        return masked;
    }

    /** @param pattern a group to keep, followed by the text to mask */
    private static Pattern mask(String pattern) {
        return Pattern.compile(pattern);
    }
}
