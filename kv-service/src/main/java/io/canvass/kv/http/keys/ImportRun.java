package io.canvass.kv.http.keys;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import com.google.protobuf.ByteString;
import io.canvass.kv.http.calls.WriteRefusals;
import io.canvass.kv.http.json.JsonReader;
import io.canvass.kv.http.json.NdjsonLines;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.Series;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.model.ShedLockKeys;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;

/**
 * Runs one import. It groups entries into transactions and writes them in order, with one transaction in memory at a time.
 * Not thread-safe.
 */
final class ImportRun {
    private static final List<String> MEMBERS = List.of("key", "key64", "value", "value64", "revision", "createRevision",
            "version", "lease", "export", "prefix", "prefix64", "start", "start64", "end", "end64", "count");
    private static final int VERSION = 1;
    /** An export omits the member, but other programs write these. */
    private static final Set<String> NO_LEASE = Set.of("null", "0", "", "false");

    private final Writes writes;
    private final KvProperties settings;
    private final Series series;
    private final NdjsonLines lines;
    private final LeasedKeys leasedKeys;

    private final Set<ByteString> keys = new HashSet<>();
    private Txn.Builder chunk = Txn.newBuilder();
    private long chunkBytes;
    private long chunks;
    /** The first and last line numbers of the current transaction. */
    private long chunkStart;
    private long chunkEnd;
    /** The first line of the transaction being written, or 0. */
    private long unwritten;
    private long read;
    private long imported;
    private long leased;
    private long revision;
    private boolean headed;
    private boolean ended;

    /** What happens to a key that had a lease when it was exported, and to a lock of ShedLock. */
    enum LeasedKeys {
        WRITE_WITHOUT_LEASE,
        SKIP
    }

    ImportRun(Writes writes, KvProperties settings, Series series, NdjsonLines lines, LeasedKeys leasedKeys) {
        this.writes = writes;
        this.settings = settings;
        this.series = series;
        this.lines = lines;
        this.leasedKeys = leasedKeys;
    }

    /** The number of entries read so far that had a lease or are locks of ShedLock, whether skipped or not. */
    long leased() {
        return leased;
    }

    /** The number of entries known to be written. */
    long imported() {
        return imported;
    }

    /** The store's revision after the last transaction, or 0 if there was none. */
    long revision() {
        return revision;
    }

    /** The number of the invalid line, or of the first line that was not written. */
    long line() {
        return unwritten > 0 ? unwritten : lines.number();
    }

    /** Where the import stopped, worded as the start of an error message. */
    String place() {
        return unwritten > 0 && unwritten < chunkEnd
                ? "In lines " + unwritten + " to " + chunkEnd
                : "At line " + line();
    }

    /** @throws ProblemException if a line is invalid or a transaction fails */
    void run() throws IOException {
        // A retry must form the same transactions, so none is written early.
        lines.keeping(() -> chunkBytes, () -> {});
        for (Optional<byte[]> line = lines.next(); line.isPresent(); line = lines.next()) {
            take(line.get());
        }
        if (headed && !ended) {
            throw QueryParameters.invalid("The export was cut short: its last line is missing.");
        }
        write();
    }

    /** A parsed line: an entry, or the header or trailer of an export. */
    private static final class Line {
        private long version;
        private boolean end;
        private long count = -1;
        private boolean hasEntry;
        private boolean leased;
    }

    private void take(byte[] text) {
        try (JsonReader json =
                new JsonReader("The line", new ByteArrayInputStream(text), OperationJson.maxTextChars(settings))) {
            if (ended) {
                throw json.invalid("follows the last line of the export");
            }
            OperationJson.Slots slots =
                    new OperationJson(json, settings, RequestBudget.ofLine(settings)).new Slots();
            Line line = new Line();
            json.begin();
            json.object(MEMBERS, name -> member(json, name, line, slots));
            json.endOfLine();
            if (line.version != 0) {
                header(json, line);
            } else if (line.end) {
                end(json, line);
            } else {
                Put put = Put.newBuilder().setKey(slots.requireKey()).setValue(slots.requireValue()).build();
                if (!headed) {
                    // Only an export has a last line that shows its end.
                    lines.requireKnownEnd();
                }
                read++;
                line.leased |= ShedLockKeys.isLock(put.getKey().toByteArray(), put.getValue().toByteArray());
                leased += line.leased ? 1 : 0;
                if (!line.leased || leasedKeys == LeasedKeys.WRITE_WITHOUT_LEASE) {
                    add(put);
                }
            }
        }
    }

    private static void member(JsonReader json, String name, Line line, OperationJson.Slots slots) {
        switch (name) {
            case "key", "key64", "value", "value64" -> {
                line.hasEntry = true;
                slots.read(name);
            }
            case "export" -> line.version = json.number(1, VERSION);
            case "count" -> line.count = json.number(0, Long.MAX_VALUE);
            case "end" -> line.end = json.isFlag() && json.flag();
            case "lease" -> line.leased = !NO_LEASE.contains(json.scalar());
            // The exported revisions and range are not imported.
            default -> json.ignoreScalar();
        }
    }

    private void header(JsonReader json, Line line) {
        if (line.hasEntry || headed || read > 0) {
            throw json.invalid("is the first line of an export, but not the first line of the body");
        }
        headed = true;
    }

    private void end(JsonReader json, Line line) {
        if (line.hasEntry || !headed) {
            throw json.invalid("is the last line of an export whose first line is missing");
        }
        if (line.count != read) {
            throw json.invalid("says that the export has " + line.count + " entries, but " + read + " were received");
        }
        ended = true;
    }

    private void add(Put put) {
        // Check each line now, so that the error can name it. A later check would reject the whole transaction.
        writes.requireAllowed(Command.newBuilder().setPut(put).build());
        int bytes = put.getKey().size() + put.getValue().size();
        if (chunk.getThenCount() == settings.txn().maxOps()
                || chunkBytes + bytes > settings.request().maxSize().toBytes()
                || keys.contains(put.getKey())) {
            write();
        }
        if (keys.isEmpty()) {
            chunkStart = lines.number();
        }
        chunkEnd = lines.number();
        keys.add(put.getKey());
        chunkBytes += bytes;
        chunk.addThen(Operation.newBuilder().setPut(put));
    }

    private void write() {
        int entries = chunk.getThenCount();
        if (entries == 0) {
            return;
        }
        Command command = Command.newBuilder().setTxn(chunk).build();
        chunk = Txn.newBuilder();
        chunkBytes = 0;
        keys.clear();
        chunks++;
        unwritten = chunkStart;
        Result result = series.run(chunks, command);
        if (result.hasRefused()) {
            throw WriteRefusals.of(result.getRefused());
        }
        unwritten = 0;
        imported += entries;
        revision = result.getRevision();
    }
}
