package io.canvass.kv.store;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Idempotency;
import io.canvass.proto.kv.v1.Refused.Reason;
import io.canvass.proto.kv.v1.Result;

/** The idempotency results of a {@link StoreModel}. It has too few results to evict any before they expire. */
final class ResultModel {
    /** The scope of all keys before protocol version 8. No principal has this name. */
    private static final String SHARED = "*";

    private final LongSupplier revision;
    private final Map<Name, Stored> results = new HashMap<>();
    private final Map<Name, Long> series = new HashMap<>();
    private boolean guaranteed;
    private long timeMillis;

    private record Name(String scope, ByteString key) {}

    private record Stored(ByteString digest, Result result, long timeMillis) {}

    ResultModel(LongSupplier revision) {
        this.revision = revision;
    }

    /** Called for every command. */
    void reach(Command command, long logTimeMillis) {
        guaranteed |= Formats.neededBy(command) >= Formats.RESULTS;
        timeMillis = logTimeMillis;
    }

    Result run(Command command, Supplier<Result> perform) {
        Idempotency once = command.getIdempotency();
        String scope = guaranteed ? command.getAuthority().getPrincipal() : SHARED;
        Name ofSeries = new Name(scope, once.getPart().getSeries());
        long reached = series.getOrDefault(ofSeries, 0L);
        Optional<Stored> stored = find(new Name(scope, once.getKey())).or(() -> find(new Name(SHARED, once.getKey())));
        Optional<Reason> refusal = refusal(once, reached);
        Result result;
        if (stored.isPresent()) {
            result = stored.get().digest().equals(once.getDigest())
                    ? stored.get().result().toBuilder().setReplayed(true).build()
                    : refused(Reason.IDEMPOTENCY_KEY_REUSED);
        } else if (refusal.isPresent()) {
            result = refused(refusal.get());
        } else {
            result = perform.get();
            results.put(new Name(scope, once.getKey()), new Stored(once.getDigest(), result, timeMillis));
        }
        if (once.hasPart() && once.getPart().getAfter() <= reached && (refusal.isEmpty() || result.getReplayed())) {
            series.merge(ofSeries, once.getPart().getNumber(), Math::max);
        }
        return once.hasSinceMillis() ? result.toBuilder().setTimeMillis(timeMillis).build() : result;
    }

    private Optional<Stored> find(Name name) {
        return Optional.ofNullable(results.get(name)).filter(found -> found.timeMillis() + ApplyLimits.RECEIPT_MILLIS >= timeMillis);
    }

    private Optional<Reason> refusal(Idempotency once, long reached) {
        if (once.hasPart() && once.getPart().getAfter() > reached) {
            return Optional.of(Reason.PART_TOO_EARLY);
        }
        if (once.hasPart() && once.getPart().getNumber() <= reached) {
            return Optional.of(Reason.PART_TOO_LATE);
        }
        if (!once.hasSinceMillis()) {
            return Optional.empty();
        }
        long age = timeMillis - once.getSinceMillis();
        if (once.getSinceMillis() <= 0 || age < 0) {
            return Optional.of(Reason.SINCE_UNKNOWN);
        }
        return age > ApplyLimits.MIN_RESULT_MILLIS ? Optional.of(Reason.DEADLINE_PASSED) : Optional.empty();
    }

    private Result refused(Reason reason) {
        return StoreModel.refused(reason).setRevision(revision.getAsLong()).build();
    }
}
