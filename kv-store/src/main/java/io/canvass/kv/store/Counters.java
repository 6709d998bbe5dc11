package io.canvass.kv.store;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.CommandRefusals;
import io.canvass.kv.store.model.KeyState;
import io.canvass.proto.kv.v1.Add;
import io.canvass.proto.kv.v1.Added;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import org.rocksdb.RocksDBException;

/** Applies additions to keys whose value is a 64-bit decimal integer. */
public final class Counters {
    /** The length of {@code Long.MIN_VALUE}, including its sign. */
    private static final int MAX_DIGITS = 20;

    private final ApplyBatch batch;
    private final Leases leases;
    private final Keys keys;

    Counters(ApplyBatch batch, Leases leases, Keys keys) {
        this.batch = batch;
        this.leases = leases;
        this.keys = keys;
    }

    /** If the key already exists, it keeps its lease. */
    Result.Builder add(Add add) throws RocksDBException {
        byte[] key = add.getKey().toByteArray();
        KeyState before = batch.key(key);
        long sum = 0;
        if (before.exists()) {
            OptionalLong number = parse(keys.value(key, before));
            if (number.isEmpty()) {
                return refused(
                        add, key, before, Refused.Reason.NOT_A_NUMBER, "Its value is not a decimal 64-bit number.");
            }
            sum = number.getAsLong();
        }
        try {
            sum = Math.addExact(sum, add.getAmount());
        } catch (ArithmeticException e) {
            return refused(add, key, before, Refused.Reason.OUT_OF_RANGE, "The sum does not fit into 64 bits.");
        }
        if (add.hasMinimum() && sum < add.getMinimum()) {
            return refused(add, key, before, Refused.Reason.OUT_OF_RANGE, "The sum " + sum + " is below the minimum.");
        }
        if (add.hasMaximum() && sum > add.getMaximum()) {
            return refused(add, key, before, Refused.Reason.OUT_OF_RANGE, "The sum " + sum + " is above the maximum.");
        }
        long lease = before.lease();
        if (add.hasTtlMillis() && !before.exists()) {
            Optional<Refused> refused = leases.whyNotGranted();
            if (refused.isPresent()) {
                return Result.newBuilder().setRefused(refused.get());
            }
            lease = leases.grant(add.getTtlMillis(), Leases.Ownership.ANONYMOUS);
        }
        KeyState after = keys.put(key, before, ByteString.copyFromUtf8(Long.toString(sum)), lease);
        return Result.newBuilder()
                .setAdded(Added.newBuilder().setValue(sum).setEntry(Keys.withoutValue(add.getKey(), after)));
    }

    private Result.Builder refused(Add add, byte[] key, KeyState before, Refused.Reason reason, String detail) {
        Refused.Builder refused = CommandRefusals.of(reason, detail);
        if (before.exists()) {
            refused.setCurrent(keys.shown(add.getKey(), key, before));
        }
        return Result.newBuilder().setRefused(refused);
    }

    /** Parses ASCII digits with an optional leading minus sign. Returns empty for anything else, or on overflow. */
    public static OptionalLong parse(ByteString value) {
        int size = value.size();
        if (size == 0 || size > MAX_DIGITS) {
            return OptionalLong.empty();
        }
        for (int i = 0; i < size; i++) {
            byte each = value.byteAt(i);
            boolean sign = i == 0 && each == '-' && size > 1;
            if (!sign && (each < '0' || each > '9')) {
                return OptionalLong.empty();
            }
        }
        try {
            return OptionalLong.of(Long.parseLong(value.toString(StandardCharsets.US_ASCII)));
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }
}
