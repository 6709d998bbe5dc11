package io.canvass.kv.health;

import java.util.Optional;

/** Tells whether this node is in service. Thread-safe and does no I/O. */
@FunctionalInterface
public interface Outages {

    /** Empty while the node is in service. */
    Optional<Outage> outage();
}
