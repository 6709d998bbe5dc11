package io.canvass.kv.store;

import java.util.List;

import io.canvass.proto.kv.v1.Alarm;

/** Formats alarms for assertions. */
public final class AlarmTexts {
    private AlarmTexts() {}

    public static List<String> of(List<Alarm> alarms) {
        return alarms.stream().map(alarm -> alarm.getCode() + ": " + alarm.getDetail()).toList();
    }
}
