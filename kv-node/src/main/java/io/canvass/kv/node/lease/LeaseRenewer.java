package io.canvass.kv.node.lease;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.kv.node.replication.UnloggedRenewals;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.CommandNeeds;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.StoreState;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.proto.kv.v1.LeasesRenewed;
import io.canvass.proto.kv.v1.RenewResponse;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.ReadIndex;
import io.canvass.raft.runtime.Leadership;

/**
 * Renews leases in one round trip, without a sync. The node that received the renewal does two things at once:
 *
 * <ul>
 *   <li>It asks the leader to restart the TTLs in memory. That leader then ends none of them early.
 *   <li>It makes a linearizable read. If its state is then in that leader's epoch, no later leader had committed an entry when the
 *       renewal arrived. Each later leader therefore restarts the TTL after that time, or has a checkpoint that
 *       includes the renewal.
 * </ul>
 *
 * <p>If a follower and the leader are a majority, the leader's answer carries the index for that read, and the renewal is
 * one request.
 *
 * <p>The leader's state may be behind, so the leases and the rights are checked again after the read. This class refuses nothing: it
 * leaves every other case to the log. It does no disk I/O. Thread-safe.
 */
final class LeaseRenewer implements UnloggedRenewals {
    private final LeaseTimes times;
    private final RaftAccess raft;
    private final RemoteLeader remote;
    /** Whether the last answer had a read index. It only predicts the next one: a wrong guess costs a request or a round trip. */
    private volatile boolean answersCarryIndex;

    /** Calls {@link #onLeader} on another node. */
    interface RemoteLeader {
        CompletableFuture<RenewResponse> renew(Leadership leadership, Command command);
    }

    LeaseRenewer(LeaseTimes times, RaftAccess raft, RemoteLeader remote) {
        this.times = times;
        this.raft = raft;
        this.remote = remote;
    }

    /** The leader's part of a renewal. */
    static RenewResponse onLeader(LeaseTimes times, Command command) {
        return UnloggedRenewals.concern(command) && Validity.problem(command).isEmpty()
                ? times.clock().renew(leasesOf(command), owners(times.auth(), command), times.nanoTime())
                : RenewResponse.getDefaultInstance();
    }

    @Override
    public CompletableFuture<Optional<Result>> renew(Command command) {
        Leadership leadership = raft.leadership();
        if (leadership.leader().isNone()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<RenewResponse> asked =
                leadership.here() ? CompletableFuture.completedFuture(onLeader(times, command)) : remote.renew(leadership, command);
        Optional<CompletableFuture<Long>> early =
                leadership.here() || !answersCarryIndex ? Optional.of(raft.readIndex()) : Optional.empty();
        return asked.thenCompose(restarted -> restarted.getEpoch() == 0
                ? CompletableFuture.completedFuture(Optional.empty())
                : read(leadership, restarted, early).thenApply(_ -> confirmed(command, restarted)));
    }

    private CompletableFuture<Long> read(Leadership asked, RenewResponse answer, Optional<CompletableFuture<Long>> early) {
        answersCarryIndex = answer.getReadIndex() > 0;
        return answer.getReadIndex() > 0
                ? raft.awaitApplied(new ReadIndex(asked.epoch(), answer.getCommitIndex(), answer.getReadIndex()))
                : early.orElseGet(raft::readIndex);
    }

    private Optional<Result> confirmed(Command command, RenewResponse restarted) {
        StoreState state = times.reached();
        if (state.appliedEpoch() != restarted.getEpoch()) {
            return Optional.empty();
        }
        List<Long> leases = leasesOf(command);
        Predicate<String> owners = owners(times.auth(), command);
        LeasesRenewed.Builder renewed = LeasesRenewed.newBuilder();
        for (int i = 0; i < leases.size(); i++) {
            OptionalLong ttlMillis = times.clock().ttlMillis(leases.get(i), restarted.getRenewals(i), owners);
            if (ttlMillis.isEmpty()) {
                return Optional.empty();
            }
            renewed.addTtlMillis(ttlMillis.getAsLong());
        }
        Result.Builder result = Result.newBuilder().setRevision(state.revision());
        return Optional.of(command.hasLeasesRenew()
                ? result.setLeasesRenewed(renewed).build()
                : result.setLease(LeaseInfo.newBuilder().setId(leases.getFirst()).setTtlMillis(renewed.getTtlMillis(0))).build());
    }

    private static List<Long> leasesOf(Command command) {
        return command.hasLeasesRenew() ? command.getLeasesRenew().getLeaseList() : List.of(command.getLeaseRenew().getLease());
    }

    /** Whose leases the command may renew, whatever is attached to them. Never more than the state machine allows. */
    private static Predicate<String> owners(AuthState auth, Command command) {
        if (!command.hasAuthority()) {
            return _ -> !auth.isRequired() || command.getTrusted();
        }
        Optional<Principal> author = auth.author(command.getAuthority())
                .filter(principal -> CommandNeeds.of(command).stream().allMatch(need -> auth.grants(principal, need)));
        if (author.isEmpty()) {
            return _ -> false;
        }
        Principal principal = author.get();
        return owner -> owner.equals(principal.leaseOwner())
                || auth.grants(principal, RequiredPermission.of(Right.ADMIN))
                || (principal.owns(owner) && auth.grants(principal, RequiredPermission.LEASES));
    }
}
