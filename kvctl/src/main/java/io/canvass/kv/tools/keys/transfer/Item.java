package io.canvass.kv.tools.keys.transfer;

import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.raft.core.Bytes;
import tools.jackson.databind.node.ObjectNode;

/**
 * One key of a file to import.
 *
 * @param line where it begins in the file
 * @param leased whether it belonged to a lease, or to a session or lock of Consul, or is a lock of ShedLock
 * @param flagged whether it had flags in Consul
 */
record Item(long line, Bytes key, Bytes value, boolean leased, boolean flagged) {
    ObjectNode json() {
        return ApiJson.put(ApiJson.put(ApiJson.object(), "key", key.array()), "value", value.array());
    }

    String place() {
        return "line " + line + " (key " + Printable.preview(key.array()) + ")";
    }
}
