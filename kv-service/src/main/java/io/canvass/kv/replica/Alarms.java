package io.canvass.kv.replica;

import java.util.List;

/** A source of alarms for operators. Thread-safe and does no I/O. */
@FunctionalInterface
public interface Alarms {
    /** The active alarms. Each is an upper-case code, a colon, and a sentence without a full stop. */
    List<String> current();

    /** Alarms about past events, in the same format. They remain until {@link #forget}. */
    default List<String> remembered() {
        return List.of();
    }

    /** Clears the alarms about past events, after an operator has acknowledged them. */
    default void forget() {}
}
