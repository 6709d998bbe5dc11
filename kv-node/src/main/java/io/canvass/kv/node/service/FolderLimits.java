package io.canvass.kv.node.service;

import java.util.Optional;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.proto.kv.v1.Put;
import io.canvass.raft.core.Bytes;

/**
 * The limits on keys under the reserved prefix of {@link FolderKeys}. Copies of files may hold secrets, so they need a
 * lease. Reports and records must be small, because readers load all of them.
 */
final class FolderLimits {
    private static final int MAX_REPORT_BYTES = 256 << 10;
    private static final int MAX_RECORD_BYTES = 16 << 10;
    private static final ByteString PREFIX = ByteString.copyFromUtf8(FolderKeys.PREFIX);

    private FolderLimits() {}

    /** @throws Refusal if the value is too large, or lacks its lease */
    static void check(Put put) {
        kindOf(put.getKey()).ifPresent(kind -> {
            boolean isRecord = kind.equals(FolderKeys.PUSHES);
            int limit = isRecord ? MAX_RECORD_BYTES
                    : kind.equals(FolderKeys.INSTANCES) ? MAX_REPORT_BYTES : Integer.MAX_VALUE;
            if (put.getValue().size() > limit) {
                throw refusal("can have " + limit + " bytes, but the value has " + put.getValue().size());
            }
            if (!isRecord && put.getLease() == 0 && put.getTtlMillis() == 0) {
                throw refusal("needs a lease");
            }
        });
    }

    /** @throws Refusal if the key is reserved */
    static void checkCounter(ByteString key) {
        if (kindOf(key).isPresent()) {
            throw refusal("cannot be a counter");
        }
    }

    private static Optional<String> kindOf(ByteString key) {
        return key.startsWith(PREFIX) ? FolderKeys.kindOf(Bytes.wrap(key.toByteArray())) : Optional.empty();
    }

    private static Refusal refusal(String problem) {
        return Refusal.of(Refusal.Kind.INVALID, "The prefix " + FolderKeys.PREFIX + " is reserved for kvctl push and"
                + " the Spring Boot starter, and this key " + problem + ". Nothing was written.");
    }
}
