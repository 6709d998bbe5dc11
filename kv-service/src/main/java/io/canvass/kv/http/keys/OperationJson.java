package io.canvass.kv.http.keys;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.http.json.JsonReader;
import io.canvass.kv.http.lease.LeaseIds;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.request.Durations;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.CommandLimits;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.Get;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Precondition;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Revisions;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Parses one operation: {@code {"put":{…}}}, {@code {"delete":{…}}}, {@code {"get":{…}}} or, in a transaction,
 * {@code {"range":{…}}}. Binary keys use {@code key64} (base64url), and binary values use {@code value64} (base64). Not
 * thread-safe.
 */
final class OperationJson {
    static final List<String> KINDS = List.of("put", "delete", "get");
    /** The members that name a range. */
    static final List<String> RANGE = List.of("prefix", "prefix64", "start", "start64", "end", "end64", "all");

    private static final List<String> TRANSACTION_KINDS = List.of("put", "delete", "get", "range");
    private static final List<String> PUT = List.of("key", "key64", "value", "value64", "ttl", "lease", "prev");
    private static final List<String> DELETE =
            List.of("key", "key64", "prefix", "prefix64", "start", "start64", "end", "end64", "all", "prev");
    private static final List<String> CONDITIONS = List.of("ifRevision", "ifExists");
    private static final List<String> CONDITIONAL_PUT = both(PUT);
    private static final List<String> CONDITIONAL_DELETE = both(DELETE);
    private static final List<String> GET = List.of("key", "key64");

    private final JsonReader json;
    private final KvProperties settings;
    private final RequestBudget budget;
    private final boolean conditional;

    /** For transactions, whose operations have no conditions of their own. */
    OperationJson(JsonReader json, KvProperties settings, RequestBudget budget) {
        this(json, settings, budget, false);
    }

    private OperationJson(JsonReader json, KvProperties settings, RequestBudget budget, boolean conditional) {
        this.json = json;
        this.settings = settings;
        this.budget = budget;
        this.conditional = conditional;
    }

    /** For batches, whose puts and deletes may have {@code ifRevision} or {@code ifExists}. */
    static OperationJson conditional(JsonReader json, KvProperties settings, RequestBudget budget) {
        return new OperationJson(json, settings, budget, true);
    }

    private static List<String> both(List<String> members) {
        return Stream.concat(members.stream(), CONDITIONS.stream()).toList();
    }

    /** The maximum length of a valid key or value in base64. */
    static int maxTextChars(KvProperties settings) {
        return Math.max(settings.value().maxBytes(), ApplyLimits.MAX_KEY_BYTES) / 3 * 4 + 8;
    }

    /** Reads the next operation, an object with one member. */
    Operation read() {
        budget.operation();
        Operation.Builder operation = Operation.newBuilder();
        String kinds = conditional ? "put, delete and get" : "put, delete, get and range";
        json.object(conditional ? KINDS : TRANSACTION_KINDS, kind -> {
            if (operation.getKindCase() != Operation.KindCase.KIND_NOT_SET) {
                throw json.invalid("is a second operation in one object; use only one of " + kinds);
            }
            switch (kind) {
                case "put" -> operation.setPut(put());
                case "delete" -> delete(operation);
                case "range" -> operation.setRange(RangeJson.read(json, new Slots()));
                default -> operation.setGet(get());
            }
        });
        if (operation.getKindCase() == Operation.KindCase.KIND_NOT_SET) {
            throw json.invalid("is empty; it needs one of " + kinds);
        }
        return operation.build();
    }

    private Put.Builder put() {
        Put.Builder put = Put.newBuilder();
        Slots slots = new Slots();
        Conditions conditions = new Conditions();
        json.object(conditional ? CONDITIONAL_PUT : PUT, name -> {
            switch (name) {
                case "ifRevision", "ifExists" -> conditions.read(name);
                case "ttl" -> put.setTtlMillis(ttl(once(put, "ttl")));
                case "lease" -> put.setLease(lease(once(put, "lease")));
                case "prev" -> put.setReturnPrevious(json.flag());
                default -> slots.read(name);
            }
        });
        conditions.found().ifPresent(put::setPrecondition);
        return put.setKey(slots.requireKey()).setValue(slots.requireValue());
    }

    private String once(Put.Builder put, String name) {
        if (put.getLifeCase() != Put.LifeCase.LIFE_NOT_SET) {
            throw json.invalid("is not allowed, because ttl and lease cannot be combined; remove '" + name + "'");
        }
        return json.text();
    }

    private Get.Builder get() {
        Slots slots = new Slots();
        json.object(GET, slots::read);
        return Get.newBuilder().setKey(slots.requireKey());
    }

    private void delete(Operation.Builder operation) {
        Slots slots = new Slots();
        Conditions conditions = new Conditions();
        boolean[] flags = new boolean[1];
        json.object(conditional ? CONDITIONAL_DELETE : DELETE, name -> {
            switch (name) {
                case "ifRevision", "ifExists" -> conditions.read(name);
                case "prev" -> flags[0] = json.flag();
                default -> slots.read(name);
            }
        });
        boolean prev = flags[0];
        if (slots.key == null) {
            if (conditional && (prev || conditions.found().isPresent())) {
                throw json.invalid("deletes a range, but prev and conditions apply only to single keys");
            }
            KeyRange range = KeyRanges.of(slots.prefix(), slots.start(), slots.end(), slots.all, json::invalid);
            if (prev) {
                operation.setTakeRange(range);
            } else {
                operation.setDeleteRange(range);
            }
            return;
        }
        Delete.Builder delete = Delete.newBuilder().setKey(slots.requireKey()).setReturnPrevious(prev);
        conditions.found().ifPresent(delete::setPrecondition);
        operation.setDelete(delete);
    }

    long ttl(String text) {
        return Durations.parse(
                        json.subject(), text, Duration.ofMillis(1), Duration.ofMillis(ApplyLimits.MAX_TTL_MILLIS))
                .toMillis();
    }

    long lease(String text) {
        return LeaseIds.parse(text)
                .orElseThrow(() -> json.invalid("is '" + Excerpt.of(text) + "'. It must be " + LeaseIds.FORM));
    }

    /** Reads an operation's optional condition. */
    private final class Conditions {
        private @Nullable Precondition precondition;

        void read(String name) {
            if (precondition != null) {
                throw json.invalid("is a second condition; give one of ifRevision and ifExists");
            }
            Precondition.Builder read = Precondition.newBuilder();
            if (name.equals("ifRevision")) {
                read.setAnyOf(Revisions.newBuilder().addModRevision(json.number(1, Long.MAX_VALUE)));
            } else if (json.flag()) {
                read.setMustExist(true);
            } else {
                read.setMustNotExist(true);
            }
            precondition = read.build();
        }

        Optional<Precondition> found() {
            return Optional.ofNullable(precondition);
        }
    }

    /** Collects the keys and the value of one object. Each has a text form and a base64 form. */
    final class Slots {
        private @Nullable Bytes key;
        private @Nullable Bytes prefix;
        private @Nullable Bytes start;
        private @Nullable Bytes end;
        private @Nullable Bytes value;
        private boolean all;

        void read(String name) {
            switch (name) {
                case "key" -> key = key(key, json.utf8());
                case "key64" -> key = key(key, base64url());
                case "prefix" -> prefix = bound(prefix, json.utf8());
                case "prefix64" -> prefix = bound(prefix, base64url());
                case "start" -> start = bound(start, json.utf8());
                case "start64" -> start = bound(start, base64url());
                case "end" -> end = bound(end, json.utf8());
                case "end64" -> end = bound(end, base64url());
                case "all" -> all = json.flag();
                case "value" -> value = value(value, json.utf8());
                case "value64" -> value = value(value, base64());
                default -> throw new IllegalArgumentException("Expected a key or value field, but got " + name);
            }
        }

        ByteString requireKey() {
            if (key == null) {
                throw json.invalid("has neither key nor key64");
            }
            if (namesRange()) {
                throw json.invalid("names both a key and a range");
            }
            return UnsafeByteOperations.unsafeWrap(key.array());
        }

        boolean namesOnlyRange() {
            return key == null && namesRange();
        }

        private boolean namesRange() {
            return all || prefix != null || start != null || end != null;
        }

        /** The range of a read or comparison. */
        KeyRange rangeToRead() {
            return KeyRanges.toRead(prefix(), start(), end(), all, json::invalid);
        }

        ByteString requireValue() {
            if (value == null) {
                throw json.invalid("has neither value nor value64");
            }
            return UnsafeByteOperations.unsafeWrap(value.array());
        }

        Optional<Bytes> prefix() {
            return Optional.ofNullable(prefix);
        }

        Optional<Bytes> start() {
            return Optional.ofNullable(start);
        }

        Optional<Bytes> end() {
            return Optional.ofNullable(end);
        }

        private Bytes key(@Nullable Bytes before, Bytes read) {
            if (read.size() == 0) {
                throw json.invalid("is empty; it must be at least one byte long");
            }
            return atMost(ApplyLimits.MAX_KEY_BYTES, before, read);
        }

        /** A bound can lie just after the longest key. */
        private Bytes bound(@Nullable Bytes before, Bytes read) {
            return atMost(ApplyLimits.MAX_KEY_BYTES + 1, before, read);
        }

        private Bytes atMost(int bytes, @Nullable Bytes before, Bytes read) {
            if (read.size() > bytes) {
                throw json.invalid("is " + read.size() + " bytes long; the maximum key length is " + ApplyLimits.MAX_KEY_BYTES);
            }
            return single(before, read);
        }

        private Bytes value(@Nullable Bytes before, Bytes read) {
            if (read.size() > settings.value().maxBytes()) {
                throw CommandLimits.valueTooLarge(json.subject(), settings.value().maxBytes(), read.size());
            }
            return single(before, read);
        }

        private Bytes single(@Nullable Bytes before, Bytes read) {
            if (before != null) {
                throw json.invalid("is given both as text and as base64; give one of the two");
            }
            budget.bytes(read.size());
            return read;
        }
    }

    private Bytes base64url() {
        return decoded(Base64.getUrlDecoder(), "base64url (RFC 4648, section 5)");
    }

    private Bytes base64() {
        return decoded(Base64.getDecoder(), "base64 (RFC 4648, section 4)");
    }

    private Bytes decoded(Base64.Decoder decoder, String form) {
        String text = json.text();
        try {
            return Bytes.wrap(decoder.decode(text));
        } catch (IllegalArgumentException e) {
            throw json.invalid("is not " + form);
        }
    }
}
