package io.canvass.spring;

import java.util.Optional;

/** The state of the leader election, for the health indicator. Internal to the starter. */
public interface ElectionStatus {
    /** Why the store does not let this instance run for election. */
    Optional<String> problem();
}
