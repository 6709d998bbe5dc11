package io.canvass.spring.config;

import org.jspecify.annotations.Nullable;

/** What a change needs from Spring Cloud Context, without its types, which may be missing. */
interface SpringCloud {
    String SCOPE = "refresh";

    static boolean isEncrypted(@Nullable Object value) {
        return value instanceof String text && text.startsWith("{cipher}");
    }

    /** Discards the beans in the refresh scope, so that their next use creates them again. */
    void refreshScope();

    /** Sets what runs after {@code /actuator/refresh} has reloaded the environment. */
    void afterManualRefresh(Runnable action);
}
