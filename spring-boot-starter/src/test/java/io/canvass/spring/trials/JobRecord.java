package io.canvass.spring.trials;

import java.util.Optional;

/**
 * What a job has seen so far. Times are from {@link System#nanoTime}, which is comparable across processes on Linux and macOS.
 *
 * @param token 0 for ShedLock, which has none
 * @param heldNanos the last time at which the job was sure of its lock
 * @param aliveNanos the last time at which the job ran
 * @param toldNanos when the job was told of the loss, or 0
 * @param stalled whether the job's process stood still for some time
 * @param closing whether the application began to shut down while the job held its lock
 */
record JobRecord(
        String guard, String application, long token, long beginNanos, long heldNanos, long aliveNanos, long toldNanos, boolean stalled, boolean closing) {
    private static final String MARK = "JOB ";

    String line() {
        return MARK + guard + " " + application + " " + token + " " + beginNanos + " " + heldNanos + " " + aliveNanos + " " + toldNanos + " "
                + stalled + " " + closing;
    }

    static Optional<JobRecord> parse(String line) {
        if (!line.startsWith(MARK)) {
            return Optional.empty();
        }
        String[] words = line.split(" ", -1);
        return Optional.of(new JobRecord(
                words[1], words[2], Long.parseLong(words[3]), Long.parseLong(words[4]), Long.parseLong(words[5]), Long.parseLong(words[6]),
                Long.parseLong(words[7]), Boolean.parseBoolean(words[8]), Boolean.parseBoolean(words[9])));
    }

    String id() {
        return guard + " " + application + " " + beginNanos;
    }
}
