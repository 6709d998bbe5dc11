package io.canvass.kv.tools.migrate;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.function.LongSupplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.canvass.kv.tools.cli.TimeLeft;

/** Prints the progress of a migration, in whole lines so that it suits a log file. Not thread-safe. */
final class MigrationText {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final int MAX_SHOWN_BYTES = 200;

    private final PrintWriter err;
    private final LongSupplier clock;
    private long printedNanos;
    private String printed = "";
    private String counting = "";
    private long countedKeys;
    private TimeLeft left = new TimeLeft(0, 0);

    MigrationText(PrintWriter err, LongSupplier clock) {
        this.err = err;
        this.clock = clock;
        printedNanos = clock.getAsLong();
    }

    void report(String line) {
        err.println(line);
        err.flush();
        printed = line;
        printedNanos = clock.getAsLong();
    }

    /** Skips the line if it says nothing new, or comes too soon after the last one. */
    void progress(String line) {
        if (!line.equals(printed) && clock.getAsLong() - printedNanos >= INTERVAL.toNanos()) {
            report(line);
        }
    }

    /** Like {@link #progress(String)}, with the time left. It prints nothing for the last key. */
    void progress(String verb, long keys, long allKeys) {
        long nowNanos = clock.getAsLong();
        if (!verb.equals(counting) || keys < countedKeys) {
            counting = verb;
            left = new TimeLeft(nowNanos, keys);
        }
        countedKeys = keys;
        if (keys < allKeys) {
            progress(verb + " " + keys + " of " + allKeys + " keys" + left.clause(nowNanos, keys, allKeys) + ".");
        }
    }

    static String orphan(ByteString key, long lease) {
        return "In etcd, the key " + of(key) + " has the lease " + Long.toHexString(lease) + ", which does not exist. Put the key again"
                + " or delete it.";
    }

    /** Quotes a key, with escapes for all bytes but printable ASCII. */
    static String of(ByteString key) {
        return "'" + TextFormat.escapeBytes(key.substring(0, Math.min(key.size(), MAX_SHOWN_BYTES)))
                + (key.size() > MAX_SHOWN_BYTES ? "...'" : "'");
    }
}
