package io.canvass.kv.node.replication;

import java.util.List;
import java.util.Optional;

import io.canvass.proto.kv.v1.Alarm;

/** All alarms of this node. Thread-safe and does no I/O. */
public interface NodeAlarms {
    List<Alarm> alarms();

    /** A phrase that says why the node is not ready; empty if it is ready. */
    default Optional<String> notReady() {
        return Optional.empty();
    }

    /**
     * Clears the alarms about past events. Alarms whose cause persists remain.
     *
     * @return the cleared alarms
     */
    List<Alarm> disarm();
}
