package io.canvass.kv.node.replication;

import java.util.List;

import io.canvass.proto.kv.v1.Alarm;

/** A source of alarms for operators. Thread-safe and does no I/O. */
@FunctionalInterface
public interface Alarms {
    /** The active alarms. */
    List<Alarm> current();

    /** Alarms about past events. They remain until {@link #forget}. */
    default List<Alarm> remembered() {
        return List.of();
    }

    /** Clears the alarms about past events, after an operator has acknowledged them. */
    default void forget() {}

    /**
     * @param code in upper case
     * @param detail a sentence without a full stop
     */
    static Alarm of(String code, String detail) {
        return Alarm.newBuilder().setCode(code).setDetail(detail).build();
    }
}
