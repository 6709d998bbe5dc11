package io.canvass.kv.store;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

import io.canvass.proto.kv.v1.KeyValue;
import io.canvass.proto.kv.v1.Range;
import io.canvass.proto.kv.v1.Ranged;

/** Reads a {@link Range} from a map, in the plainest way. */
final class RangeModel {
    private RangeModel() {}

    static Ranged read(Range range, Collection<KeyValue> all) {
        List<KeyValue> inRange = all.stream().filter(item -> StoreModel.contains(range.getRange(), item.getKey())).toList();
        if (range.getContent() == Range.Content.COUNT) {
            return Ranged.newBuilder().setCount(inRange.size()).build();
        }
        // The sort is stable, so entries that tie stay in the order of their keys.
        List<KeyValue> sorted = inRange.stream()
                .filter(item -> isWithin(item.getModRevision(), range.getMinModRevision(), range.getMaxModRevision()))
                .filter(item -> isWithin(item.getCreateRevision(), range.getMinCreateRevision(), range.getMaxCreateRevision()))
                .sorted(range.getDescending() ? order(range).reversed() : order(range))
                .map(item -> range.getContent() == Range.Content.KEYS ? item.toBuilder().clearValue().build() : item)
                .toList();
        int limit = range.getLimit() == 0 ? sorted.size() : (int) Math.min(range.getLimit(), sorted.size());
        return Ranged.newBuilder()
                .addAllEntries(sorted.subList(0, limit))
                .setMore(limit < sorted.size())
                .setCount(range.getCounted() ? inRange.size() : 0)
                .build();
    }

    private static boolean isWithin(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }

    private static Comparator<KeyValue> order(Range range) {
        return switch (range.getOrder()) {
            case KEY -> Comparator.comparing(KeyValue::getKey, StoreModel.ORDER);
            case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
            case CREATE_REVISION -> Comparator.comparingLong(KeyValue::getCreateRevision);
            case MOD_REVISION -> Comparator.comparingLong(KeyValue::getModRevision);
            case VALUE -> Comparator.comparing(KeyValue::getValue, StoreModel.ORDER);
            case UNRECOGNIZED -> throw new AssertionError();
        };
    }
}
