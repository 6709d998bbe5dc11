package io.canvass.kv.store;

import java.util.List;

/** Who owns the leases on this node's heap. Owners beyond a limit are unknown. Thread-safe, and never blocks. */
public interface LeaseOwners {
    /** Returns 0 for an unknown owner. */
    int leasesOf(String owner);

    /** A copy, in no order. The empty name stands for the leases without an owner. */
    List<String> names();
}
