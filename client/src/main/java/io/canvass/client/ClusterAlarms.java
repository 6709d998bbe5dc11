package io.canvass.client;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The alarms of all members.
 *
 * @param cleared the alarms that {@link CanvassAdmin#clearAlarms} ended
 * @param silent the members whose alarms are unknown, each with the reason
 */
public record ClusterAlarms(List<Alarm> active, List<Alarm> cleared, Map<String, String> silent) {
    /**
     * @param code such as {@code DISK_LOW}
     * @param remembered whether the cause has ended, so that the alarm can be cleared
     */
    public record Alarm(String node, String code, String detail, boolean remembered) {}

    static ClusterAlarms of(JsonObject json) {
        return new ClusterAlarms(
                alarms(json, "alarms"),
                alarms(json, "disarmed"),
                json.objects("silent").stream().collect(Collectors.toUnmodifiableMap(member -> member.text("node"), member -> member.text("detail"))));
    }

    private static List<Alarm> alarms(JsonObject json, String name) {
        return json.objects(name).stream()
                .map(alarm -> new Alarm(alarm.text("node"), alarm.text("code"), alarm.text("detail"), alarm.isTrue("remembered")))
                .toList();
    }
}
