package io.canvass.kv.node.service;

import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.CommandNeeds;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.raft.core.Bytes;

/** The keys of writes that may still be applied. To bound its memory, it covers all keys once it is full. Not thread-safe. */
final class UnsettledKeys {
    private static final int MAX_SPANS = 256;

    private final List<KeySpan> spans = new ArrayList<>();

    void add(Command command) {
        spans.addAll(writtenBy(command));
        if (spans.size() > MAX_SPANS) {
            spans.clear();
            spans.add(KeySpan.ALL);
        }
    }

    boolean contains(ByteString key) {
        return !spans.isEmpty() && overlaps(KeySpan.only(Bytes.wrap(key.toByteArray())));
    }

    boolean overlaps(Command command) {
        return writtenBy(command).stream().anyMatch(this::overlaps);
    }

    private boolean overlaps(KeySpan other) {
        return spans.stream().anyMatch(span -> span.contains(other.start()) || other.contains(span.start()));
    }

    private static List<KeySpan> writtenBy(Command command) {
        return CommandNeeds.of(command).stream()
                .filter(need -> need.anyOf().contains(Right.WRITE))
                .map(RequiredPermission::span)
                .toList();
    }
}
