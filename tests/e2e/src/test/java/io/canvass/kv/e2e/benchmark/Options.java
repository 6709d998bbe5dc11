package io.canvass.kv.e2e.benchmark;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import static java.util.Objects.requireNonNull;

/**
 * The options of {@code bin/bench}, which has checked them.
 *
 * @param baseline the jar that replaces etcd; empty for none
 * @param baselineFlags the file with that jar's JVM flags
 */
record Options(
        String etcd,
        String baseline,
        String baselineFlags,
        String tool,
        List<String> rows,
        int voters,
        int pairs,
        Duration run,
        Duration warmUp,
        boolean byThread,
        Path out,
        String versions) {
    static Options ofProperties() {
        return new Options(get("etcd"), get("baseline"), get("baseline-flags"), get("tool"), List.of(get("rows").split(",", -1)),
                Integer.parseInt(get("voters")), Integer.parseInt(get("pairs")), seconds("seconds"), seconds("warmup"), !get("threads").isEmpty(),
                Path.of(get("out")), get("versions"));
    }

    /** Far longer than a comparison takes. */
    Duration limit() {
        return run.plusMinutes(1).multipliedBy(2L * pairs * rows.size()).plus(warmUp.multipliedBy(6L * rows.size())).plusMinutes(10)
                .plusMillis((long) pairs * Keys.COUNT);
    }

    private static Duration seconds(String name) {
        return Duration.ofSeconds(Long.parseLong(get(name)));
    }

    private static String get(String name) {
        return requireNonNull(System.getProperty("canvass.bench." + name), "Start the comparison with bin/bench");
    }
}
