package io.canvass.spring.internal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The state of the imported configuration, for the health indicator. */
public interface ConfigStatus {
    /** The most names that a report or the health shows of one list. */
    int MAX_NAMES = 100;

    /**
     * Why the application may not have the store's current values. The text contains no values.
     *
     * @param wait how long to wait for the first attempt to load them, if the application started without the store
     */
    Optional<String> problem(Duration wait) throws InterruptedException;

    /** The revision of the store whose values the application has, or 0 if it has applied none yet. */
    default long revision() {
        return 0;
    }

    /** The changed properties that take effect only after a restart, sorted. */
    default List<String> restart() {
        return List.of();
    }

    /** The latest revision, if the application has refused it or a part of it. Otherwise 0. */
    default long refusedRevision() {
        return 0;
    }
}
