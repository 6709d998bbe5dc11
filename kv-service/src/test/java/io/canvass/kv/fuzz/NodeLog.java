package io.canvass.kv.fuzz;

import java.util.List;
import java.util.regex.Pattern;

/** Checks a node's log after fuzzing. */
public final class NodeLog {
    private static final Pattern LEVEL = Pattern.compile("^\\S+ (?:WARN|ERROR) ");

    /** Occasional warnings about rejected peer connections are expected, and so is that of a first start. */
    private static final Pattern EXPECTED =
            Pattern.compile("^\\S+ WARN  (Refusals: Traffic with |NodeBootstrapper: This cluster starts empty)");

    private NodeLog() {}

    /** Returns unexpected warnings, errors and stack traces. */
    public static List<String> complaints(String log) {
        return log.lines()
                .filter(line -> (LEVEL.matcher(line).find() && !EXPECTED.matcher(line).find())
                        || line.startsWith("\tat ")
                        || line.contains("OutOfMemoryError"))
                .toList();
    }
}
