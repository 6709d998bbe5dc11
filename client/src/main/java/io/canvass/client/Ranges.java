package io.canvass.client;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The calls on many keys or many versions of a key. */
final class Ranges {
    private Ranges() {}

    static Request page(KeyRange range, Optional<String> cursor, long wanted, ReadOption... options) {
        Request request = ReadOption.applyToPage(range.applyTo(Request.of("GET", "/v1/kv")), wanted, options);
        cursor.ifPresent(value -> Page.resume(request, value));
        return request;
    }

    /** Reads the first page at once, and the others while the stream is consumed. */
    static Stream<Entry> list(Calls calls, KeyRange range, ReadOption... options) {
        return StreamSupport.stream(new Pages(calls, range, options), false);
    }

    private static final class Pages extends Spliterators.AbstractSpliterator<Entry> {
        private final Function<Optional<String>, Page> read;
        private long wanted;
        private Page page;
        private int index;

        Pages(Calls calls, KeyRange range, ReadOption... options) {
            super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
            wanted = ReadOption.limitOf(options);
            read = cursor -> Results.await(() -> calls.send(page(range, cursor, wanted, options)).thenApply(Page::of));
            page = read.apply(Optional.empty());
        }

        @Override
        public boolean tryAdvance(Consumer<? super Entry> action) {
            while (index == page.entries().size()) {
                if (wanted <= 0 || page.next().isEmpty()) {
                    return false;
                }
                page = read.apply(page.next());
                index = 0;
            }
            wanted--;
            action.accept(page.entries().get(index++));
            return true;
        }
    }

    static CompletableFuture<Long> count(Calls calls, KeyRange range, ReadOption... options) {
        return calls.send(ReadOption.apply(range.applyTo(Request.of("GET", "/v1/kv")).query("count-only", true), options))
                .thenApply(reply -> reply.json().number("count"));
    }

    static CompletableFuture<KeyFolder> folder(Calls calls, String prefix, String separator, ReadOption... options) {
        List<Entry> entries = new ArrayList<>();
        List<String> folders = new ArrayList<>();
        AtomicLong revision = new AtomicLong();
        AtomicLong wanted = new AtomicLong(ReadOption.limitOf(options));
        Function<Optional<String>, Request> request =
                cursor -> page(KeyRange.prefix(prefix), cursor, wanted.get(), options).query("separator", separator);
        return Steps.run(calls, request.apply(Optional.empty()), reply -> {
            JsonObject json = reply.json();
            Page page = Page.of(reply);
            revision.set(page.revision());
            entries.addAll(page.entries());
            folders.addAll(json.strings("folders"));
            json.strings("folders64").forEach(name -> folders.add(new String(Base64.getUrlDecoder().decode(name), StandardCharsets.UTF_8)));
            return wanted.addAndGet(-json.number("count")) > 0 ? page.next().map(next -> request.apply(Optional.of(next))) : Optional.empty();
        }, () -> new KeyFolder(revision.get(), List.copyOf(entries), List.copyOf(folders)));
    }

    static CompletableFuture<List<KeyVersion>> history(Calls calls, String key, ReadOption... options) {
        return history(calls, key, version -> new KeyVersion(version.revision(), version.value()), options);
    }

    static <V> CompletableFuture<List<V>> history(
            Calls calls, String key, Function<AuthoredVersion, V> convert, ReadOption... options) {
        List<AuthoredVersion> versions = new ArrayList<>();
        long limit = ReadOption.limitOf(options);
        Function<ReadOption[], Request> request =
                all -> ReadOption.applyToPage(Request.ofKey("GET", key).query("history", true), limit - versions.size(), all);
        return Steps.run(calls, request.apply(options), reply -> {
                    JsonObject json = reply.json();
                    json.objects("items").forEach(item -> versions.add(version(key, item)));
                    if (!json.isTrue("more") || versions.size() >= limit) {
                        return Optional.empty();
                    }
                    ReadOption[] older = Arrays.copyOf(options, options.length + 1);
                    older[options.length] = ReadOption.before(versions.get(versions.size() - 1).revision());
                    return Optional.of(request.apply(older));
                }, () -> true)
                .handle((complete, failure) -> {
                    // The store has no version, or has compacted the rest since the previous page.
                    if (failure != null && !Results.reason(failure).type().equals("key-not-found")) {
                        throw Results.reason(failure);
                    }
                    return versions.stream().map(convert).toList();
                });
    }

    private static AuthoredVersion version(String key, JsonObject item) {
        long revision = item.number("revision");
        Optional<Entry> value =
                item.isTrue("deleted") ? Optional.empty() : Optional.of(Entry.of(item.with("key", key), revision));
        return new AuthoredVersion(revision, value, item.string("author"), item.string("time").map(Instant::parse));
    }

    static CompletableFuture<Long> delete(Calls calls, KeyRange range) {
        return calls.send(deletion(range)).handle((reply, failure) -> {
            if (failure == null) {
                return reply.json().number("deleted");
            }
            CanvassException reason = Results.reason(failure);
            throw reason.type().equals("too-many-operations") && reason.outcome() == CanvassException.Outcome.NOT_APPLIED
                    ? new CanvassException(
                            reason.type(), reason.getMessage() + " In Java, use CanvassClient.deleteInSteps.", reason.outcome(), reason)
                    : reason;
        });
    }

    static CompletableFuture<Long> deleteInSteps(Calls calls, KeyRange range) {
        AtomicLong deleted = new AtomicLong();
        return Steps.run(calls, deletion(range).query("partial", true), reply -> {
            JsonObject json = reply.json();
            deleted.addAndGet(json.number("deleted"));
            return json.isTrue("more") ? Optional.of(deletion(range).query("partial", true)) : Optional.empty();
        }, deleted::get);
    }

    private static Request deletion(KeyRange range) {
        Request request = Request.of("DELETE", "/v1/kv");
        range.members().forEach(request::query);
        return request;
    }
}
