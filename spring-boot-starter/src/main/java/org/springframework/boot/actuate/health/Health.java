package org.springframework.boot.actuate.health;

import java.util.Map;

import org.jspecify.annotations.NullMarked;

/** The class of Spring Boot 3. It is only for the compiler, and is left out of the jar. */
@NullMarked
public abstract class Health {
    public static native Builder status(String code);

    /** Collects the details. */
    public abstract static class Builder {
        public abstract Builder withDetails(Map<String, ?> details);

        public abstract Health build();
    }
}
