package io.canvass.kv.node.security;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.Branches;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.proto.kv.v1.TxnDone;

/**
 * Collects the keys that one request writes, for its audit entry. Names are percent-encoded, so they are safe in a log.
 * A prefix is named {@code a*}, and another range {@code [a,b)}. Thread-safe.
 */
public final class WrittenKeys {
    static final int MAX_NAMES = 20;

    /** No name is added once the names have this length in total. */
    private static final int MAX_CHARACTERS = 1024;

    /** Longer keys are truncated. */
    private static final int MAX_KEY_BYTES = 256;

    private final Set<String> names = new LinkedHashSet<>();
    /** The transactions whose results nobody has taken yet. */
    private final List<Txn> undecided = new ArrayList<>();
    private int characters;
    private long count;
    private long revision;

    /**
     * @param names the first keys and ranges
     * @param count the number of all keys and ranges. One that is written twice may count twice
     * @param revision the store's revision after the last successful write; 0 if there was none
     */
    public record Summary(List<String> names, long count, long revision) {
        static final Summary NONE = new Summary(List.of(), 0, 0);
    }

    /** Adds the keys at once, because a client may leave before the result. A transaction must wait for its branch. */
    public synchronized void begun(Command command) {
        switch (command.getKindCase()) {
            case PUT -> add(() -> name(command.getPut().getKey()));
            case DELETE -> add(() -> name(command.getDelete().getKey()));
            case ADD -> add(() -> name(command.getAdd().getKey()));
            case DELETE_RANGE -> add(() -> name(command.getDeleteRange().getRange()));
            case TXN -> undecided.add(command.getTxn());
            default -> {}
        }
    }

    public synchronized void applied(Command command, Result result) {
        undecided.remove(command.getTxn());
        if (result.hasTxn()) {
            add(command.getTxn(), result.getTxn());
        }
        if (count > 0 && !result.hasRefused() && !result.hasPreconditionFailed()) {
            revision = Math.max(revision, result.getRevision());
        }
    }

    /** Either branch of a transaction may have run. */
    public synchronized void failed(Command command) {
        undecided.remove(command.getTxn());
        Branches.everyOperation(command.getTxn()).forEach(this::add);
    }

    /** Names both branches of a transaction without a result, so that a client cannot hide its keys by leaving. */
    synchronized Summary summary() {
        WrittenKeys all = new WrittenKeys();
        all.names.addAll(names);
        all.characters = characters;
        all.count = count;
        undecided.forEach(txn -> Branches.everyOperation(txn).forEach(all::add));
        return all.count == 0 ? Summary.NONE : new Summary(List.copyOf(all.names), all.count, revision);
    }

    private void add(Txn txn, TxnDone done) {
        List<Operation> branch = done.getSucceeded() ? txn.getThenList() : txn.getOtherwiseList();
        for (int i = 0; i < branch.size(); i++) {
            if (branch.get(i).hasTxn() && i < done.getResultsCount()) {
                add(branch.get(i).getTxn(), done.getResults(i).getTxn());
            } else {
                add(branch.get(i));
            }
        }
    }

    private void add(Operation operation) {
        switch (operation.getKindCase()) {
            case PUT -> add(() -> name(operation.getPut().getKey()));
            case DELETE -> add(() -> name(operation.getDelete().getKey()));
            case DELETE_RANGE -> add(() -> name(operation.getDeleteRange()));
            case TAKE_RANGE -> add(() -> name(operation.getTakeRange()));
            case GET, RANGE, TXN, KIND_NOT_SET -> {}
        }
    }

    private void add(Supplier<String> key) {
        if (names.size() == MAX_NAMES || characters >= MAX_CHARACTERS) {
            count++;
            return;
        }
        String name = key.get();
        // Truncated names can be equal although their keys differ.
        if (names.add(name) || name.contains("…")) {
            characters += name.length();
            count++;
        }
    }

    private static String name(KeyRange range) {
        String start = name(range.getStart());
        return range.hasPrefix() ? start + "*" : "[" + start + "," + name(range.getEnd()) + ")";
    }

    private static String name(ByteString key) {
        String bytes = key.substring(0, Math.min(key.size(), MAX_KEY_BYTES)).toString(StandardCharsets.ISO_8859_1);
        String encoded = URLEncoder.encode(bytes, StandardCharsets.ISO_8859_1);
        return encoded.replace("%2F", "/").replace("+", "%20").replace("*", "%2A")
                + (key.size() > MAX_KEY_BYTES ? "…" : "");
    }
}
