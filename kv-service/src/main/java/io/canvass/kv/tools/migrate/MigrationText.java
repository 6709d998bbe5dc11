package io.canvass.kv.tools.migrate;

import java.io.PrintWriter;
import java.time.Duration;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;

/** Prints the progress of a migration, in whole lines so that it suits a log file. Not thread-safe. */
final class MigrationText {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final int MAX_SHOWN_BYTES = 200;

    private final PrintWriter err;
    private long printedNanos = System.nanoTime();
    private String printed = "";

    MigrationText(PrintWriter err) {
        this.err = err;
    }

    void report(String line) {
        err.println(line);
        err.flush();
        printed = line;
        printedNanos = System.nanoTime();
    }

    /** Skips the line if it says nothing new, or comes too soon after the last one. */
    void progress(String line) {
        if (!line.equals(printed) && System.nanoTime() - printedNanos >= INTERVAL.toNanos()) {
            report(line);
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
