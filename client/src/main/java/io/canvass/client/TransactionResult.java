package io.canvass.client;

import java.util.List;
import java.util.Optional;

/**
 * The result of a transaction.
 *
 * @param succeeded whether all conditions held
 * @param revision the store revision after the transaction
 * @param read the results of its reads, in order; empty where there is no such key
 */
public record TransactionResult(boolean succeeded, long revision, List<Optional<Entry>> read) {
    static TransactionResult of(JsonObject json) {
        long revision = json.number("revision");
        List<Optional<Entry>> read = json.objects("results").stream()
                .filter(result -> result.has("get"))
                .map(result -> result.object("get").map(entry -> Entry.of(entry, revision)))
                .toList();
        return new TransactionResult(json.isTrue("succeeded"), revision, read);
    }
}
