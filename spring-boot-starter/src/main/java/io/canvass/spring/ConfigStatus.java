package io.canvass.spring;

import java.time.Duration;
import java.util.Optional;

/** The state of the imported configuration, for the health indicator. Internal to the starter. */
public interface ConfigStatus {
    /**
     * Why the application may not have the store's current values. The text contains no values.
     *
     * @param wait how long to wait for the first attempt to load them, if the application started without the store
     */
    Optional<String> problem(Duration wait) throws InterruptedException;
}
