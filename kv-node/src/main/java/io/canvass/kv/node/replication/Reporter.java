package io.canvass.kv.node.replication;

import io.canvass.proto.kv.v1.ElectionsReport;
import io.canvass.proto.kv.v1.StatusReport;

/** Describes this node for the views of the whole cluster. Thread-safe and does no I/O. */
public interface Reporter {
    StatusReport status();

    ElectionsReport elections();
}
