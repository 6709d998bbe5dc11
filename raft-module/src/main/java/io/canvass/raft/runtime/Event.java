package io.canvass.raft.runtime;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReadIndex;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.ResignReason;
import io.canvass.raft.core.Token;
import io.canvass.raft.storage.Damage;
import io.canvass.raft.transport.Transport;
import org.jspecify.annotations.Nullable;

/** An item in the core thread's inbox. The thread adds the current time and turns it into an input. */
sealed interface Event {
    record FromPeer(Transport.Inbound inbound) implements Event {}

    /** @param epoch the only epoch in which the command may be appended; empty for any */
    record Proposed(Bytes command, OptionalLong epoch, ProposalOutcome outcome) implements Event {}

    /**
     * @param byLease reports whether the leader lease was used, and completes before {@code applied}; null if the lease
     *     must not be used
     */
    record ReadAsked(CompletableFuture<Long> applied, @Nullable CompletableFuture<Boolean> byLease) implements Event {}

    /** See {@link RaftNode#awaitApplied}. */
    record ReadAnswered(ReadAsked read, ReadIndex answer) implements Event {}

    /** See {@link RaftNode#reportWaiters}. */
    record CallersWait() implements Event {}

    record Durable(Token token) implements Event {}

    record StoreFailed(Failure failure) implements Event {
        StoreFailed(String what, Throwable cause) {
            this(Failure.of(what, cause));
        }
    }

    record EntriesRead(ReplicaKey peer, long session, List<Entry> entries) implements Event {}

    /** Entries for a peer could not be read. */
    record EntriesMissing(ReplicaKey peer, long session, String reason) implements Event {}

    /** A snapshot chunk was verified and written to disk. */
    record SnapshotPart(Transport.Inbound inbound, Message.SnapshotRequest part) implements Event {}

    /** A snapshot chunk was refused. The sender must start again. */
    record SnapshotRefused(Transport.Inbound inbound, Message.SnapshotRequest part) implements Event {}

    /** A snapshot sender finished. */
    record SnapshotEnded(ReplicaKey peer, long session, SnapshotSender.Ending how) implements Event {}

    /** Requests the log position and configuration for a checkpoint at this index. */
    record BaseAsked(long index, CompletableFuture<LogBase> base) implements Event {}

    /** A snapshot has replaced the state. */
    record Installed(LogBase base) implements Event {}

    /** The state is durable up to this index. */
    record Flushed(long index) implements Event {}

    record StreamLost(ReplicaKey peer, Lane lane) implements Event {}

    /** @param seenAtNanos on the host's clock */
    record PeerGone(ReplicaKey peer, long seenAtNanos) implements Event {}

    record ChangeAsked(MemberChange change, boolean force, ProposalOutcome outcome) implements Event {}

    record CheckAsked(
            MemberChange change, boolean force, CompletableFuture<Optional<MemberChange.Refusal>> judged)
            implements Event {}

    /** @param target a voter, or {@link ReplicaKey#NONE} for the most up-to-date voter that is responding */
    record TransferAsked(ReplicaKey target, long timeoutNanos, CompletableFuture<Void> handedOver) implements Event {}

    record ResignAsked(ResignReason reason, CompletableFuture<Void> handedOver) implements Event {}

    /** The state machine failed, so the replica must halt. */
    record ApplyFailed(Failure failure) implements Event {
        ApplyFailed(String what, Throwable cause) {
            this(Failure.of(what, cause));
        }
    }

    /** An external check found that this replica's data cannot be trusted. */
    record DamageFound(Failure failure) implements Event {}

    /** @param damaged whether stored data is corrupt */
    record Failure(String reason, boolean damaged) {
        static Failure of(String what, Throwable cause) {
            return new Failure(what + ": " + cause.getMessage(), Damage.isCauseOf(cause));
        }
    }

    record CloseAsked() implements Event {}
}
