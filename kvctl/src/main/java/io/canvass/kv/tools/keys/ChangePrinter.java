package io.canvass.kv.tools.keys;

import java.io.PrintWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.Entry;
import io.canvass.client.WatchListener;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.raft.core.Bytes;
import tools.jackson.databind.node.ObjectNode;

/** Prints the events of a watch as lines of JSON. Binary keys and values have the same fields as in the HTTP API. */
final class ChangePrinter implements WatchListener {
    private final PrintWriter out;
    private final Consumer<RuntimeException> end;
    /** The keys that exist according to the printed lines. Without initial entries, only the binary ones are needed. */
    private Set<Bytes> keys = new LinkedHashSet<>();
    private boolean hasInitial;

    /** @param end receives the reason why no more lines follow */
    ChangePrinter(PrintWriter out, Consumer<RuntimeException> end) {
        this.out = out;
        this.end = end;
    }

    /** After compaction, or on another cluster, this is called again, and the keys that are missing were deleted. */
    @Override
    public void initial(List<Entry> entries, long revision) {
        hasInitial = true;
        Set<Bytes> earlier = keys;
        keys = new LinkedHashSet<>();
        entries.forEach(entry -> put(entry.revision(), entry));
        earlier.stream().filter(key -> !keys.contains(key)).forEach(key -> deleted(revision, key));
    }

    @Override
    public void changed(long revision, List<Change> changes) {
        for (Change change : changes) {
            change.value().ifPresentOrElse(entry -> put(revision, entry), () -> deleted(revision, bytesOf(change.key())));
        }
    }

    @Override
    public void ended(CanvassException reason) {
        end.accept(reason);
    }

    /** The client reports a deleted key only as text, in which invalid bytes are replaced. */
    private Bytes bytesOf(String key) {
        List<Bytes> matching = key.indexOf('\ufffd') < 0
                ? List.of()
                : keys.stream().filter(known -> known.toUtf8().equals(key)).toList();
        return matching.size() == 1 ? matching.getFirst() : Bytes.ofUtf8(key);
    }

    private void put(long revision, Entry entry) {
        Bytes key = Bytes.wrap(entry.keyBytes());
        if (hasInitial || Printable.utf8(key.array()).isEmpty()) {
            keys.add(key);
        }
        print(ApiJson.put(line(revision, key), "value", entry.value()));
    }

    private void deleted(long revision, Bytes key) {
        keys.remove(key);
        print(line(revision, key).put("deleted", true));
    }

    private static ObjectNode line(long revision, Bytes key) {
        return ApiJson.put(ApiJson.object().put("revision", revision), "key", key.array());
    }

    private void print(ObjectNode line) {
        out.println(Printable.text(line.toString()));
        if (out.checkError()) {
            end.accept(Output.failure());
        }
    }
}
