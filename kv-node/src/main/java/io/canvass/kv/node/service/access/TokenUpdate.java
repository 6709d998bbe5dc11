package io.canvass.kv.node.service.access;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.service.access.Declaration.Holder;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.Principal.Credential;
import io.canvass.kv.store.model.Principal.Previous;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.TokenRotate;
import io.canvass.raft.core.Bytes;

/**
 * The rotations that give an existing token its declared secret and expiry. A rotation to the same secret changes only the times.
 *
 * @param expiresMillis the present expiry; 0 for none
 */
record TokenUpdate(Holder holder, Credential.Token token, long expiresMillis, Duration overlap, long nowMillis) {
    /** An overlap with less time left could end during {@link #replay}, and the token with it. */
    private static final long MIN_REPLAYED_MILLIS = 60_000;

    /** Ends the secrets that do not outlast the update. Empty if there are none. */
    Optional<Command> retirement() {
        if ((holder.isExpired(nowMillis) && capped(Long.MAX_VALUE) > nowMillis) || (overlap.isZero() && isReplaced())) {
            return Optional.of(rotate(holder.hash(), Holder.EXPIRED_MILLIS, 0));
        }
        return endsOverlap() ? Optional.of(rotate(holder.hash(), expiresMillis, 0)) : Optional.empty();
    }

    /** @param details receives what happens to the secrets */
    List<Command> commands(Consumer<String> details) {
        long untilMillis = overlapEndMillis();
        if (isReplaced()) {
            details.accept("new secret");
        }
        if (isReplaced() || endsOverlap()) {
            untilMillis = capped(nowMillis + overlap.toMillis());
            details.accept(untilMillis > nowMillis ? "the old secret works until " + Instant.ofEpochMilli(untilMillis) : "the old secret stops working");
        }
        List<Command> commands = replay();
        if (isReplaced() || commands.isEmpty()) {
            commands.add(rotate(holder.hash(), holder.expiresMillis(), untilMillis));
        }
        return commands;
    }

    /**
     * Each rotation pushes the oldest previous secret out of a full list, also if it keeps the secret. If that one is still valid,
     * the earlier rotations are repeated, which moves their secrets to the front. Every secret works throughout. While an old one
     * is the current one, the token expires with it, so an interruption prolongs none.
     */
    private List<Command> replay() {
        Set<Bytes> seen = new HashSet<>(Set.of(token.sha256()));
        List<Previous> valid = token.previous().stream()
                .filter(previous -> previous.untilMillis() > nowMillis + MIN_REPLAYED_MILLIS && seen.add(previous.sha256()))
                .toList();
        List<Command> commands = new ArrayList<>();
        boolean losesOne = valid.stream().anyMatch(previous -> token.previous().indexOf(previous) == ApplyLimits.MAX_PREVIOUS_SECRETS - 1);
        boolean allFit = valid.size() + (isReplaced() ? 1 : 0) <= ApplyLimits.MAX_PREVIOUS_SECRETS;
        if (losesOne && allFit && !overlap.isZero() && !holder.isExpired(nowMillis)) {
            long untilMillis = overlapEndMillis();
            for (Previous previous : valid.reversed()) {
                commands.add(rotate(previous.sha256(), capped(previous.untilMillis()), untilMillis));
                untilMillis = previous.untilMillis();
            }
            commands.add(rotate(token.sha256(), isReplaced() ? expiresMillis : holder.expiresMillis(), untilMillis));
        }
        return commands;
    }

    private boolean isReplaced() {
        return !token.sha256().equals(holder.hash());
    }

    private boolean endsOverlap() {
        return overlap.isZero() && overlapEndMillis() > nowMillis;
    }

    private long overlapEndMillis() {
        return token.previous().stream().mapToLong(Previous::untilMillis).max().orElse(0);
    }

    private long capped(long millis) {
        return expiresMillis == 0 ? millis : Math.min(millis, expiresMillis);
    }

    private Command rotate(Bytes hash, long endMillis, long previousUntilMillis) {
        return Command.newBuilder()
                .setTokenRotate(TokenRotate.newBuilder()
                        .setName(holder.name())
                        .setTokenHash(ByteString.copyFrom(hash.array()))
                        .setExpiresMillis(endMillis)
                        .setPreviousUntilMillis(previousUntilMillis))
                .build();
    }
}
