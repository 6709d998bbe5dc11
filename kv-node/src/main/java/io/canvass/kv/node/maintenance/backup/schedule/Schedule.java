package io.canvass.kv.node.maintenance.backup.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

import org.springframework.boot.convert.DurationStyle;
import org.springframework.scheduling.support.CronExpression;

/** When backups are due. */
@FunctionalInterface
interface Schedule {
    Duration MAX_INTERVAL = Duration.ofDays(366);

    Instant after(Instant last);

    /** @throws IllegalArgumentException with a phrase that says what is wrong */
    static Schedule parse(String text) {
        if (!text.matches("\\d{1,9}[smhd]")) {
            return cron(text);
        }
        Duration interval = DurationStyle.SIMPLE.parse(text);
        if (interval.isZero() || interval.compareTo(MAX_INTERVAL) > 0) {
            throw new IllegalArgumentException("an interval must be from 1s to 366d");
        }
        return last -> last.plus(interval);
    }

    private static Schedule cron(String text) {
        String[] fields = text.split("\\s+", -1);
        List<String> alternatives = List.of(text);
        if (fields.length == 5) {
            // Cron counts steps of weekdays from Sunday, but Spring from Monday.
            String weekdays = fields[4].replace("*/", "0-7/");
            String time = fields[0] + " " + fields[1];
            // Cron runs if either kind of day matches, but Spring only if both do.
            alternatives = fields[2].matches("[*?].*") || fields[4].matches("[*?].*")
                    ? List.of(String.join(" ", time, fields[2], fields[3], weekdays))
                    : List.of(String.join(" ", time, fields[2], fields[3], "*"),
                            String.join(" ", time, "*", fields[3], weekdays));
        }
        List<CronExpression> possible = alternatives.stream().map(Schedule::expression)
                .filter(cron -> cron.next(Instant.EPOCH.atZone(ZoneOffset.UTC)) != null)
                .toList();
        if (possible.isEmpty()) {
            throw new IllegalArgumentException("that day does not exist");
        }
        return last -> Collections.min(possible.stream()
                .map(cron -> Objects.requireNonNull(cron.next(last.atZone(ZoneOffset.UTC))).toInstant())
                .toList());
    }

    private static CronExpression expression(String text) {
        String withSeconds = text.startsWith("@") ? text : "0 " + text;
        if (!CronExpression.isValidExpression(withSeconds)) {
            throw new IllegalArgumentException("it is neither an interval nor a cron expression with five fields");
        }
        return CronExpression.parse(withSeconds);
    }
}
