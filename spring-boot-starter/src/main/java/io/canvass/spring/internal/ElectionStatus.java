package io.canvass.spring.internal;

import java.util.Optional;

/** The state of the leader election, for the health indicator. */
public interface ElectionStatus {
    /** Why the store does not let this instance run for election. */
    Optional<String> problem();
}
